import { expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

const SANDBOX = { SANDBOX_ETCD_ENDPOINTS: 'http://127.0.0.1:1', SANDBOX_ETCD_SHELL: '1' };

it.each([
  { how: 'the answer no', answer: 'n', isDeleted: false },
  { how: 'the answer yes', answer: 'y', isDeleted: true },
  { how: 'ETCDCTL_YES and the answer no', env: { ETCDCTL_YES: 'true' }, answer: 'n', isDeleted: false },
  { how: '--yes=false and the answer no', flags: ['--yes=false'], answer: 'n', isDeleted: false },
  { how: '--yes', flags: ['--yes'], isDeleted: true },
])(
  "in a sandbox's shell, del with $how deletes in another cluster: $isDeleted",
  async ({ env, flags = [], answer = '', isDeleted }) => {
    const store = new KeyStore({ a: '1' });
    const options = { tty: true, env: { ...SANDBOX, ...env }, stdin: `${answer}\n` };
    const { code, err } = await runCli(['--endpoints=127.0.0.1:2', ...flags, 'del', 'a'], store.client, options);
    expect(err).toContain('which is not the sandbox');
    expect([code, store.keys()]).toEqual(isDeleted ? [0, {}] : [1, { a: '1' }]);
  },
);
