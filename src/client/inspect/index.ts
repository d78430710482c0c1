/**
 * inspect/: reads information that members provide outside gRPC: their certificates and metrics. Loaded only by the
 * commands that examine a cluster.
 */
export {
  readCertificateFile,
  readServedCertificate,
  type Reception,
  type ServedCertificate,
  tryCertificate,
} from './certificates.ts';
export type { ConnectFailure } from './failures.ts';
export { fetchMetrics, fetchPage, parseMetrics, readMetrics, type Sample } from './metrics.ts';
export { likelyMetricsUrls, type MetricsUrls } from './metrics-urls.ts';
export { isOwnAddress } from './own-address.ts';
export { askPeer, type ClockOffset, type PeerAnswer, type PeerCluster, readPeerClock } from './peer-answer.ts';
export { acceptsConnections } from './socket.ts';
