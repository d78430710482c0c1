import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../../../../tools/project.ts';
import { keyPemOf, pemOf } from '../../../support/certificate-builder.ts';
import { startOneKeyServer } from '../../../support/servers/one-key-server.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { authority, direct } from '../../cli/certificates/parts.ts';

it('the library trusts NODE_EXTRA_CA_CERTS unless tls.ca is given', async () => {
  const { sent, trusted } = direct();
  const server = await startOneKeyServer({ cert: pemOf(sent), key: keyPemOf(sent[0]!) });
  const directory = temporaryFolder('authorities-');
  onTestFinished(() => server.close());
  const extra = { NODE_EXTRA_CA_CERTS: join(directory, 'extra.pem') };
  writeFileSync(extra.NODE_EXTRA_CA_CERTS, pemOf(trusted));
  const outcome = async (env: Record<string, string>, tls?: object): Promise<string> => {
    const options = JSON.stringify({ endpoints: `https://${server.endpoint}`, tls });
    const code = `require('etcdctl/client').connect(${options}).then((etcd) => etcd.get('foo'))
      .then(() => 'trusted', (error) => error.message).then((text) => { console.log(text); process.exit(); })`;
    return String((await run({ argv: [process.execPath, '-e', code], cwd: root, env, timeoutMs: 50_000 })).stdout);
  };
  expect(await outcome(extra)).toBe('trusted\n');
  expect(await outcome({})).toContain('unknown authority');
  expect(await outcome(extra, { ca: pemOf([authority()]) })).toContain('unknown authority');
});
