/** Sends the same random requests to etcd and to our server, and expects the same responses, errors and codes. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Channel, GrpcError } from '../../../../src/protocol/grpc/index.ts';
import { SERVER_VERSION } from '../../../../src/server/member/versions.ts';
import { byDepth, SEED } from '../../../support/depth.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { Random } from '../../../support/random.ts';
import { type RandomRequest, RandomRequests } from './random-requests.ts';
import { skipped } from '../../../support/skipped.ts';
import { serverSubject } from '../../../support/processes/subject.ts';

const COUNT = byDepth({ full: 2_000, soak: 50_000 });
const TIMEOUT_MS = 180_000 + COUNT * 50;

const channelTo = (cluster: EtcdCluster): Channel => {
  const [host = '', port = ''] = (cluster.endpoints[0] ?? '').split(':');
  return new Channel({ kind: 'tcp', host, port: Number(port) });
};

/** Converts a response to text, without the fields that differ between servers. */
const textOf = (value: unknown): string =>
  JSON.stringify(value, (name: string, each: unknown) => {
    if (['cluster_id', 'member_id', 'raft_term'].includes(name)) return undefined;
    // The remaining TTL of a lease depends on timing.
    if (name === 'TTL') return undefined;
    // etcd returns the keys of a lease in random order.
    if (name === 'keys' && Array.isArray(each)) return each.map((key: unknown) => textOf(key)).sort();
    if (typeof each === 'bigint') return String(each);
    if (typeof each !== 'object' || each === null || !('type' in each) || !('data' in each)) return each;
    return Buffer.from(each.data as number[]).toString('latin1');
  });

/** Returns bytes as Buffers, so that they can be recognized in JSON. */
async function answerOf(
  channel: Channel,
  { method, request }: RandomRequest,
): Promise<{ text: string; revision: bigint }> {
  const responses: object[] = [];
  try {
    if (!method.responseStream) responses.push(await channel.unary(method, request));
    else {
      const call = channel.open(method);
      void call.write(request).catch(() => undefined);
      call.end();
      for await (const response of call) responses.push(response);
    }
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
    return { text: `${textOf(responses)} ${error.code} ${error.details}`, revision: 0n };
  }
  const [first] = responses;
  const header =
    first !== undefined && 'header' in first ? (first.header as { revision: bigint } | undefined) : undefined;
  return { text: textOf(responses), revision: header?.revision ?? 0n };
}

describeEtcd('random requests', (release) => {
  if (release.series !== '3.7') {
    skipped('both servers give the same answers', 'releases before 3.7 answer some requests differently');
    return;
  }
  let clusters: readonly EtcdCluster[] = [];
  beforeAll(async () => {
    const ours = {
      series: '3.7',
      version: SERVER_VERSION,
      etcd: serverSubject(),
      etcdctl: '',
      etcdutl: undefined,
    } as const;
    clusters = await Promise.all([startCluster({ release: ours }), startCluster({ release })]);
  }, TIMEOUT_MS);
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

  it(
    'our server answers random requests as etcd does',
    async () => {
      const channels = clusters.map(channelTo);
      const requests = new RandomRequests(new Random(SEED));
      const counts = new Map<string, number>();
      try {
        for (let at = 0; at < COUNT; at += 1) {
          const next = requests.next();
          const [own, theirs] = await Promise.all(channels.map((channel) => answerOf(channel, next)));
          expect(own?.text, `request ${at} of seed ${SEED}: ${next.method.path} ${textOf(next.request)}`).toBe(
            theirs?.text,
          );
          if (theirs !== undefined && theirs.revision > 0n) requests.revision = theirs.revision;
          const code = / (\d+) [^\]}]*$/.exec(theirs?.text ?? '')?.[1] ?? '0';
          counts.set(code, (counts.get(code) ?? 0) + 1);
        }
      } finally {
        for (const channel of channels) channel.close();
      }
      console.log(
        `${COUNT} random requests, by code: ${[...counts].map(([code, count]) => `${code}: ${count}`).join(', ')}`,
      );
    },
    TIMEOUT_MS,
  );
});
