/**
 * Distinguishes a slow request from a dead connection or a member without a leader. Loaded when a response is overdue.
 */
import { Deadline } from '../../base/index.ts';
import { GrpcError, type Metadata, type Method } from '../../protocol/grpc/index.ts';
import { kv } from '../../protocol/wire/services/kv.ts';
import type { Link, Node } from './node.ts';
import { pause } from '../pause.ts';
import { isEndpointFault, lacksAgreement } from '../retry.ts';

const PROBE_TIMEOUT_MS = 3000;
/**
 * A stuck member still sends HTTP/2 control frames, but these are small. If more than this many bytes are received, a
 * real response is arriving.
 */
const MAX_CONTROL_BYTES = 512;

/**
 * A probe that needs no permission, disk or quorum. HTTP/2 PING is unsuitable, because servers close connections that
 * ping too often.
 */
const healthCheck: Method<undefined, undefined> = {
  path: '/grpc.health.v1.Health/Check',
  requestStream: false,
  responseStream: false,
  encode: () => new Uint8Array(0),
  decode: () => undefined,
};

/**
 * A probe that also shows whether the member can read its database. Used only if the client has another endpoint to
 * switch to.
 */
const smallestRead: Method<undefined, undefined> = {
  ...healthCheck,
  path: kv.range.path,
  encode: () => kv.range.encode({ key: Uint8Array.of(0), serializable: true, count_only: true }),
};

type ProbeResult = 'serving' | 'no-leader' | 'failed';

/**
 * Probes the connection of the endpoint `suspect`. If that connection receives nothing for `graceMs`, or its member has
 * no leader, also probes the other endpoints and a new connection to `suspect`.
 * @returns the endpoint that calls should switch to. That is `suspect` itself if a new connection to it works.
 * Undefined if calls should keep their connection.
 */
export async function findReplacement(
  suspect: Node,
  nodes: readonly Node[],
  graceMs: number,
  metadata: Metadata,
): Promise<Node | undefined> {
  if (!suspect.isConnected) return undefined;
  const { link } = suspect;
  const { bytesRead } = link;
  const method = nodes.length > 1 ? smallestRead : healthCheck;
  let own: ProbeResult | undefined;
  const stop = new AbortController();
  await Promise.race([
    probe(link, method, metadata).then((result) => (own = result)),
    pause(graceMs, { signal: stop.signal }),
  ]);
  stop.abort();
  // Count received bytes too, because the probe's response may be queued behind a large response.
  const isSilent = (): boolean => own !== 'serving' && Math.abs(link.bytesRead - bytesRead) <= MAX_CONTROL_BYTES;
  const isUseless = (): boolean => link.connected && (own === 'no-leader' || isSilent());
  if (!isUseless()) return undefined;
  const trials = nodes.map((node) => ({ node, trial: node.openTrial() }));
  try {
    const winner = await Promise.any(
      trials.map(async ({ node, trial }) => {
        if ((await probe(trial, method, metadata)) !== 'serving') throw new Error('not serving');
        return node;
      }),
    ).catch(() => undefined);
    return isUseless() ? winner : undefined;
  } finally {
    for (const { node, trial } of trials) node.closeTrial(trial);
  }
}

async function probe(link: Link, method: Method<undefined, undefined>, metadata: Metadata): Promise<ProbeResult> {
  const options = { deadline: Deadline.after(PROBE_TIMEOUT_MS), metadata: { ...metadata, hasleader: 'true' } };
  try {
    await link.unary(method, undefined, options);
    return 'serving';
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
    if (lacksAgreement(error)) return 'no-leader';
    // An error such as Unimplemented or PermissionDenied still proves that the member responds.
    return isEndpointFault(error) || !link.connected ? 'failed' : 'serving';
  }
}
