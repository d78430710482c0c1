/** A small store with a known history, on which commands run through a spy. */
import { onTestFinished } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { openClient } from '../../../../src/client/index.ts';
import { startCluster } from '../../../../src/embed/index.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';
import { type Disguise, runSpied } from './spy.ts';

export const REVISIONS = 300;

/** Revisions 2 and 3 write /settings, and revision 5 deletes /app/gone. Later revisions rewrite 50 keys below /app/. */
export async function startStore(value = 'v') {
  const cluster = await startCluster();
  const client = await openClient({ ...defaultSettings.client, endpoints: [...cluster.endpoints] });
  const put = (key: string, text: string | Buffer = value) =>
    client.kv.put({ key: Buffer.from(key), value: Buffer.from(text) });
  for (const [key, text] of [
    ['/settings', 'old'],
    ['/settings', 'new'],
    ['/app/gone', 'x'],
  ] as const)
    await put(key, text);
  await client.kv.deleteRange({ key: Buffer.from('/app/gone') });
  for (let revision = 6; revision <= REVISIONS; revision++) await put(`/app/${revision % 50}`, `${value}${revision}`);
  const endpoints = `--endpoints=${cluster.endpoints.join()}`;
  const run = (line: string, ...rest: [Disguise?, Parameters<typeof runSpied>[2]?]) =>
    runSpied([...wordsOf(line), endpoints], ...rest);
  return { client, put, run, endpoints, stop: () => (client.close(), cluster.stop()) };
}

export async function ownStore(value?: string) {
  const own = await startStore(value);
  onTestFinished(own.stop);
  return own;
}

export const temporaryDirectory = (): string => temporaryFolder('past-');
