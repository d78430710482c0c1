import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { Metrics } from '../../../../src/server/metrics/index.ts';
import { PeerMetrics } from '../../../../src/server/peer/peer-metrics.ts';
import { PeerStatus } from '../../../../src/server/peer/status.ts';

function watched() {
  const told: unknown[] = [];
  const metrics = new PeerMetrics(new Metrics(), 1n, 2n);
  const status = new PeerStatus(
    new VirtualClock(),
    ({ fields }) => told.push(fields['error'] ?? 'active'),
    metrics,
    1n,
    2n,
  );
  return { told, status };
}

describe('whether a peer can be reached', () => {
  it('an unreachable peer is logged once per reason', () => {
    const { told, status } = watched();
    for (const reason of ['refused', 'refused', 'bad certificate', 'refused', 'bad certificate'])
      status.deactivate('stream message: dial', reason);
    expect(told).toEqual(['refused', 'bad certificate']);
  });

  it('the same error on several connections to a peer is logged once', () => {
    const { told, status } = watched();
    for (const path of ['/raft', '/raft/stream/message/1', '/raft/stream/msgapp/1'])
      status.deactivate('dial', `https://a.example:2380${path}: bad certificate`);
    expect(told).toEqual(['https://a.example:2380/raft: bad certificate']);
  });

  it('an unreachable peer is logged again after it has been connected in between', () => {
    const { told, status } = watched();
    status.deactivate('dial', 'refused');
    status.activate();
    status.deactivate('read', 'closed');
    status.deactivate('dial', 'refused');
    expect(told).toEqual(['refused', 'active', 'closed', 'refused']);
  });

  it('an unreachable peer does not flood the log when every attempt fails differently', () => {
    const { told, status } = watched();
    for (let attempt = 0; attempt < 1_000; attempt += 1) status.deactivate('dial', `failed at port ${attempt}`);
    expect(told.length).toBeLessThan(10);
  });
});

it("peer streams are logged with etcd's message and fields", () => {
  const events: unknown[] = [];
  const status = new PeerStatus(
    new VirtualClock(),
    (event) => events.push(event),
    new PeerMetrics(new Metrics(), 1n, 2n),
    1n,
    2n,
  );
  status.logStream('established', 'reader', 'msgapp');
  const fields = { 'stream-reader-type': 'stream MsgApp v2', 'local-member-id': '1', 'remote-peer-id': '2' };
  expect(events).toEqual([{ level: 'info', message: 'established TCP streaming connection with remote peer', fields }]);
});
