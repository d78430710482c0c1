/** The servers and routes on which rollback and its undo are tested. */
import { openClient } from '../../../../src/client/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { startCluster as startEmbedded } from '../../../../src/embed/index.ts';
import { byRequest, grpcProxy, type StartBalancer } from '../../../support/servers/balancers.ts';
import { type EtcdRelease, findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';

export interface Server {
  /** The endpoint that the commands under test use. */
  readonly endpoint: string;
  /** The URL of a member, for the test's own client. */
  readonly direct: string;
  stop(): Promise<void>;
}

type Start = (quotaBytes?: number) => Promise<Server>;

async function behind(urls: readonly string[], stop: () => Promise<void>, start?: StartBalancer): Promise<Server> {
  const balancer = await start?.(urls);
  const direct = urls[0]!;
  return { endpoint: balancer?.url ?? direct, direct, stop: () => (balancer?.close(), stop()) };
}

const embedded =
  (balancer?: StartBalancer): Start =>
  async (quotaBytes) => {
    const cluster = await startEmbedded({ size: balancer ? 3 : 1, ...(quotaBytes && { quotaBytes }) });
    return behind(cluster.endpoints, () => cluster.stop(), balancer);
  };

const real =
  (release: EtcdRelease, balancer?: StartBalancer): Start =>
  async (quotaBytes) => {
    const cluster = await startCluster({ release, flags: ['--max-txn-ops=20'], ...(quotaBytes && { quotaBytes }) });
    return behind([`http://${cluster.endpoints[0]}`], () => cluster.stop(), balancer);
  };

const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();

export const members: (readonly [string, Start])[] = [
  ['the embedded cluster', embedded()],
  ...releases.map((release) => [`etcd ${release.version}`, real(release)] as const),
];

export const proxies: (readonly [string, Start])[] = [
  ['a balancer of requests', embedded(byRequest)],
  ...lastOrEach(releases).map((each) => [`grpc-proxy ${each.version}`, real(each, grpcProxy(each.etcd))] as const),
];

export const connect = ({ direct }: Server) => openClient({ ...defaultSettings.client, endpoints: [direct] });
