import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { doctor } from '../../../../src/library/operations/index.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { ALICE, enableAuth } from '../../../support/servers/etcd-auth.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { open } from '../../../support/library.ts';

describeEtcd("a user with root's client certificate, on etcd", (release) => {
  it.each(['simple', 'JWT'])(
    "a client that signs in as an ordinary user never acts as root, even if it presents root's certificate (%s tokens)",
    async (kind) => {
      const cluster = await startCluster({
        release,
        transport: 'mtls',
        jwt: kind === 'JWT',
        flags: ['--bcrypt-cost=4'],
      });
      onTestFinished(() => cluster.stop());
      const { caFile: ca, client } = cluster.credentials!;
      const access = { endpoints: `https://${cluster.endpoints[0]}`, tls: { ca, ...client } };
      const [root, etcd] = [await open(access), await open({ ...access, user: ALICE })];
      expect(await doctor(access, { checks: ['files', 'leader'] })).toMatchObject({ isOk: true });
      const early = await etcd.watch('app/a');
      // First authentication is enabled after `connect`; then a new password invalidates the token.
      for (const invalidate of [
        () => enableAuth(cluster.gateways[0]!),
        () => root.rpc.auth.userChangePassword(ALICE),
      ]) {
        await invalidate();
        const calls = [];
        for (let count = 0; count < 20; count++) {
          calls.push(Promise.allSettled([etcd.put('other', ''), etcd.watch('other'), etcd.watch('app/a')]));
          await sleep(1);
        }
        const denied = { reason: { reason: 'denied' } };
        for (const results of await Promise.all(calls))
          expect(results).toMatchObject([denied, denied, { status: 'fulfilled' }]);
      }
      const revision = await etcd.put('app/a', '');
      expect((await early.next()).value.revision).toBe(revision);
    },
  );
});
