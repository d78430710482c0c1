/** Each case runs with a current context that points nowhere, which the connection variables must override. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Case } from './case.ts';

export async function writeCurrentContext(folder: string): Promise<void> {
  await mkdir(join(folder, 'etcdctl/contexts'), { recursive: true });
  const context = { endpoints: ['127.0.0.1:1'], cacert: 'missing.crt', protected: true };
  await writeFile(join(folder, 'etcdctl/contexts/nowhere.json'), JSON.stringify(context));
}

/**
 * Selects the current context for a case. On a terminal there is none, because writes would warn that they bypass it.
 */
export const chooseContext = (folder: string, parityCase: Case): Promise<void> =>
  writeFile(join(folder, 'etcdctl/context'), parityCase.terminal || parityCase.outputTerminals ? '' : 'nowhere\n');
