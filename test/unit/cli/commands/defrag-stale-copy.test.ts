import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { findStaleCopyOnHost } from '../../../../src/cli/commands/defrag/stale-copy.ts';
import { startMember } from '../../../../src/embed/index.ts';
import { failOpens } from '../../../support/fakes/fail-opens.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const dataDir = join(temporaryFolder('stale-copy-'), 'data');
let ids: { clusterId: bigint; memberId: bigint };

beforeAll(async () => {
  await using member = await startMember({ storage: 'disk', dataDir });
  const response = await fetch(`${member.endpoints[0]}/v3/maintenance/status`, { method: 'POST', body: '{}' });
  const { header } = (await response.json()) as { header: { cluster_id: string; member_id: string } };
  ids = { clusterId: BigInt(header.cluster_id), memberId: BigInt(header.member_id) };
});

function hostWithStaleCopy() {
  const { path } = new NodeRoot({
    '/etc/systemd/system/etcd.service': '[Service]\nExecStart=/usr/bin/etcd --data-dir=/data\n',
  });
  cpSync(dataDir, join(path, 'data'), { recursive: true });
  const stale = join(path, 'data/member/snap/db.tmp');
  writeFileSync(stale, '');
  return { io: fakeIo({ env: { ETCDCTL_LOCAL_ROOT: path } }), stale, log: join(path, 'data/member/wal') };
}

it("without --local, defrag finds the stale db.tmp of this host's member, also behind a balancer", () => {
  const { io, stale } = hostWithStaleCopy();
  expect(findStaleCopyOnHost(io, ids)).toBe(stale);
  expect(findStaleCopyOnHost(io, { ...ids, memberId: undefined })).toBe(stale);
});

it('a stale db.tmp on this host stops no defrag of another member or cluster, or if its owner is unknown', () => {
  const { io, log } = hostWithStaleCopy();
  expect(findStaleCopyOnHost(io, { ...ids, memberId: 1n })).toBeUndefined();
  expect(findStaleCopyOnHost(io, { clusterId: 1n, memberId: undefined })).toBeUndefined();
  rmSync(log, { recursive: true });
  expect(findStaleCopyOnHost(io, ids)).toBeUndefined();
});

it("an I/O error at db.tmp stops the defrag of that member, and no other member's", () => {
  const { io, stale } = hostWithStaleCopy();
  failOpens(stale, 'EIO');
  expect(() => findStaleCopyOnHost(io, ids)).toThrow(`open ${stale}: input/output error`);
  expect(findStaleCopyOnHost(io, { ...ids, memberId: 1n })).toBeUndefined();
});

it('an I/O error that hides the owner of a stale db.tmp stops the defrag', () => {
  const { io, log } = hostWithStaleCopy();
  failOpens(log, 'EIO');
  expect(() => findStaleCopyOnHost(io, ids)).toThrow('input/output error');
});

it.each(['stale', 'log'] as const)('a file that this user may not open stops no defrag: %s', (file) => {
  const host = hostWithStaleCopy();
  failOpens(host[file], 'EACCES');
  expect(findStaleCopyOnHost(host.io, ids)).toBeUndefined();
});
