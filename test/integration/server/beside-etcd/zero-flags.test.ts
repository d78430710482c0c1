/** For every numeric or duration flag, checks on both servers that the value 0 means the same as in etcd. */
import { describe, expect, it } from 'vitest';
import { Channel, GrpcError } from '../../../../src/protocol/grpc/index.ts';
import { SERVER_VERSION } from '../../../../src/server/member/versions.ts';
import { configure } from '../../../../src/server/process/configure.ts';
import { parseCommandLine } from '../../../../src/server/process/flags/command-line.ts';
import { FLAGS } from '../../../../src/server/process/flags/table.ts';
import { cluster as clusterService } from '../../../../src/protocol/wire/services/cluster.ts';
import { kv } from '../../../../src/protocol/wire/services/kv.ts';
import { maintenance } from '../../../../src/protocol/wire/services/maintenance.ts';
import { watch } from '../../../../src/protocol/wire/services/watch.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { skipped } from '../../../support/skipped.ts';
import { serverSubject } from '../../../support/processes/subject.ts';

const TIMEOUT_MS = 180_000;
const ours = {
  series: '3.7',
  version: SERVER_VERSION,
  etcd: serverSubject(),
  etcdctl: '',
  etcdutl: undefined,
} as const;

const refusalOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'done',
    (error: unknown) => (error instanceof GrpcError ? error.details : String(error)),
  );

const key = Buffer.from('k');
const STREAMS = 150;

/** Opens several watch streams on one connection, and reports how many of them work at the same time. */
async function openWatches(channel: Channel): Promise<string> {
  const calls = Array.from({ length: STREAMS }, () => channel.open(watch.watch));
  for (const call of calls) await call.write({ create_request: { key } });
  const first = await Promise.all(
    calls.map(async (call) => (await call[Symbol.asyncIterator]().next()).done === false),
  );
  for (const call of calls) call.cancel();
  return `${first.filter(Boolean).length} streams`;
}

/** A client that pings ten times a second while it waits. */
async function pingOften(endpoint: string): Promise<string> {
  const channel = channelTo(endpoint, { keepAliveTimeMs: 100 });
  try {
    const { code } = await channel.open(watch.watch).status;
    return `ended with ${code}`;
  } finally {
    channel.close();
  }
}

function channelTo(endpoint: string, options: ConstructorParameters<typeof Channel>[1] = {}): Channel {
  const [host = '', port = ''] = endpoint.split(':');
  return new Channel({ kind: 'tcp', host, port: Number(port) }, options);
}

interface Observed {
  readonly channel: Channel;
  readonly cluster: EtcdCluster;
}

/**
 * Checks for a server on which all these flags are 0. For a flag without its own check, the server only has to keep
 * serving.
 */
const TAKEN: Readonly<
  Record<string, readonly [means: string, look?: (server: Observed) => Promise<string>, sees?: string]>
> = {
  'snapshot-count': ['10000'],
  'snapshot-catchup-entries': ['5000'],
  'max-snapshots': ['all are kept'],
  'max-wals': ['all are kept'],
  'quota-backend-bytes': [
    '2 GiB',
    async ({ channel }) => String((await channel.unary(maintenance.status, {})).dbSizeQuota),
    String(2 ** 31),
  ],
  'max-concurrent-streams': ['any number', ({ channel }) => openWatches(channel), `${STREAMS} streams`],
  'grpc-keepalive-min-time': [
    "gRPC's 5 minutes",
    ({ cluster }) => pingOften(cluster.endpoints[0] ?? ''),
    'ended with 14',
  ],
  'grpc-keepalive-interval': ["gRPC's 2 hours"],
  'grpc-keepalive-timeout': ["gRPC's 20 seconds"],
  'raft-read-timeout': ['5 seconds'],
  'auto-compaction-retention': ['off'],
  'corrupt-check-time': ['off'],
  'compaction-batch-limit': [
    '1000',
    ({ channel }) => refusalOf(channel.unary(kv.compact, { revision: 2n, physical: true })),
    'done',
  ],
  'compaction-sleep-interval': ['10 milliseconds'],
  'watch-progress-notify-interval': ['10 minutes'],
  'warning-apply-duration': [
    'every request is one',
    async ({ cluster }) => String((await cluster.gateway.metric('etcd_server_slow_apply_total')) > 0),
    'true',
  ],
  'warning-unary-request-duration': ['300 milliseconds'],
  'bootstrap-defrag-threshold-megabytes': ['off'],
  'max-learners': [
    'none',
    ({ channel }) =>
      refusalOf(channel.unary(clusterService.memberAdd, { peerURLs: ['http://127.0.0.1:1'], isLearner: true })),
    'etcdserver: too many learner members in cluster',
  ],
  'bcrypt-cost': ['10'],
  'auth-token-ttl': ['300 seconds'],
};

/** Flags for which 0 would keep the server from starting or working, each with its error message. */
const REFUSED: Readonly<Record<string, string>> = {
  'heartbeat-interval': '--heartbeat-interval must be >0 (set to 0ms)',
  'election-timeout': '--election-timeout must be >0 (set to 0ms)',
  'compact-hash-check-time': '--compact-hash-check-time must be >0',
};

/** Flags for which other tests cover the value 0. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  'max-txn-ops': 'no operation may stand in a transaction: below',
  'max-request-bytes': 'no request is small enough, so that a member cannot even join: neither server gets ready',
  'self-signed-cert-validity': '1 year in a configuration file, refused on the command line: below',
};

describe('zero', () => {
  it('every numeric server flag has a test for the value 0', () => {
    const numeric = FLAGS.filter(({ kind, support }) => {
      return (kind === 'count' || kind === 'integer' || kind === 'duration') && support === 'honoured';
    }).map(({ name }) => name);
    const known = { ...TAKEN, ...REFUSED, ...ELSEWHERE };
    expect(numeric.filter((name) => !Object.hasOwn(known, name))).toEqual([]);
  });

  it.each(Object.entries(REFUSED))('the server refuses the value 0 for --%s', (flag, message) => {
    const commandLine = parseCommandLine([`--${flag}=0`]);
    expect(() => configure({ commandLine, env: {}, readFile: () => '' })).toThrow(message);
  });

  it('self-signed-cert-validity 0 means one year, but only in a configuration file', () => {
    const file = { commandLine: parseCommandLine(['--config-file=f']), env: {} };
    const fromFile = configure({ ...file, readFile: () => 'self-signed-cert-validity: 0' });
    const typed = configure({
      commandLine: parseCommandLine(['--self-signed-cert-validity=0']),
      env: {},
      readFile: () => '',
    });
    expect([fromFile.settings.selfSignedYears, typed.settings.selfSignedYears]).toEqual([1, 0]);
  });
});

describeEtcd('zero in flags, beside', (release) => {
  if (release.series !== '3.7') {
    skipped('zero means the same to both servers', 'the flags have other names before etcd 3.7');
    return;
  }
  it.each([
    ['etcd', release],
    ['this server', ours],
  ])(
    'setting the numeric flags to 0 has the expected effects on %s',
    async (_, server) => {
      const taken = await startCluster({ release: server, flags: Object.keys(TAKEN).map((flag) => `--${flag}=0`) });
      const channel = channelTo(taken.endpoints[0] ?? '');
      try {
        for (let count = 0; count < 5; count += 1) await channel.unary(kv.put, { key });
        for (const [flag, [, look, sees]] of Object.entries(TAKEN)) {
          if (look !== undefined) expect(await look({ channel, cluster: taken }), flag).toBe(sees);
        }
      } finally {
        channel.close();
        await taken.stop();
      }
      const strict = await startCluster({ release: server, flags: ['--max-txn-ops=0'] });
      const other = channelTo(strict.endpoints[0] ?? '');
      try {
        const request = { success: [{ request_range: { key } }] };
        expect(await refusalOf(other.unary(kv.txn, {}))).toBe('done');
        expect(await refusalOf(other.unary(kv.txn, request))).toBe('etcdserver: too many operations in txn request');
      } finally {
        other.close();
        await strict.stop();
      }
    },
    TIMEOUT_MS,
  );
});
