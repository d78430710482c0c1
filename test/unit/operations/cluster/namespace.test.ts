import { expect, it } from 'vitest';
import { type Client, ClientError } from '../../../../src/client/index.ts';
import { probeNamespace, requireSnapshotNames } from '../../../../src/operations/cluster/index.ts';
import { GrpcError } from '../../../../src/protocol/grpc/index.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { rpcError } from '../../../support/fakes/key-store.ts';
import { printedAs } from '../../../support/advice.ts';

const EMPTY_KEY = 'etcdserver: key is not provided';
const on = (client: Client) => ({ client, bounds: () => ({}) });

it('a member is recognised without a transaction, which would raise NOSPACE on a full etcd 3.3', async () => {
  const client = fakeClient({ kv: { range: () => rpcError(EMPTY_KEY, 3) } });
  await requireSnapshotNames(on(client));
  expect(client.requests('kv.txn')).toEqual([]);
});

it.each([
  ['etcdserver: permission denied', 'cause: the endpoint is a gRPC proxy with a namespace'],
  ['unsupported transaction', 'cause: cannot tell whether'],
])('a snapshot is refused if the endpoint answers the empty key with "%s"', async (message, cause) => {
  const client = fakeClient({
    kv: { range: () => rpcError(EMPTY_KEY, 2), txn: () => Promise.reject(new ClientError('rpc', message)) },
    maintenance: { status: { version: '3.5.7' } },
  });
  await expect(requireSnapshotNames(on(client))).rejects.toMatchObject({
    details: printedAs([expect.stringContaining(cause), expect.anything()]),
  });
});

const TOO_LARGE = 'trying to send message larger than max (1600004 vs. 1572864)';

function oldProxy(version: string, refusalOfLargeRead: ClientError) {
  const range = ({ range_end }: { range_end?: Uint8Array | undefined }) =>
    range_end ? Promise.reject(refusalOfLargeRead) : rpcError(EMPTY_KEY, 2);
  return fakeClient({ kv: { range, txn: {} }, maintenance: { status: { version } } });
}

it.each([
  ['3.3.15', TOO_LARGE, 'absent'],
  ['3.4.19', TOO_LARGE, 'absent'],
  ['3.5.6', EMPTY_KEY, 'present'],
])('behind a proxy, etcd %s gets no transaction, and the refusal "%s" means: %s', async (version, message, found) => {
  const client = oldProxy(version, new ClientError('rpc', message));
  expect([await probeNamespace(on(client)), client.requests('kv.txn')]).toEqual([found, []]);
});

it('our own limit on the size of a request does not prove that a proxy has no namespace', async () => {
  const own = new ClientError('rpc', TOO_LARGE, { cause: new GrpcError(8, TOO_LARGE, { unprocessed: true }) });
  expect(await probeNamespace(on(oldProxy('3.3.15', own)))).toBe(own);
});

it('a command that is about to write trusts a transaction, which passes a whole chain of proxies', async () => {
  const client = oldProxy('3.3.15', new ClientError('rpc', TOO_LARGE));
  expect(await probeNamespace(on(client), { isWriting: true })).toBe('present');
});
