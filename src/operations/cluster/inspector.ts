import type { X509Certificate } from 'node:crypto';
import type { ClientConfig, Reach } from '../../client/index.ts';
import type { ClockOffset, MetricsUrls, PeerAnswer, Sample, ServedCertificate } from '../../client/inspect/index.ts';
import { PROBE_NAME } from '../../base/index.ts';

/** A certificate from one of the files that this client is configured with. */
export interface FileCertificate {
  readonly flag: '--cert' | '--cacert';
  readonly path: string;
  readonly certificate: X509Certificate;
}

/** Reads the information that is not available over gRPC, such as metrics and certificates. */
export interface Inspector {
  /** The metrics URLs that the user has given. */
  readonly metricsUrls: readonly string[];
  /** With `--local`, the compaction retention of this node's member, from whichever source it is set in. */
  readonly localRetention?: string | undefined;
  likelyMetricsUrls(clientUrl: string): Promise<MetricsUrls>;
  metrics(url: string, timeoutMs: number): Promise<readonly Sample[]>;
  page(url: string, path: string, timeoutMs: number): Promise<{ readonly status: number; readonly text: string }>;
  /** Returns undefined for a URL without TLS. */
  certificate(url: string, use: 'client' | 'peer', timeoutMs: number): Promise<ServedCertificate | undefined>;
  /** Whether the server at a URL refuses a client that has no certificate. */
  requiresCertificate(url: string, timeoutMs: number): Promise<boolean>;
  certificateFiles(): Promise<readonly FileCertificate[]>;
  /** Asks who answers at a peer URL. Never rejects. */
  peer(url: string, timeoutMs: number): Promise<PeerAnswer>;
  peerClock(url: string, timeoutMs: number): Promise<ClockOffset | undefined>;
}

const load = () => import('../../client/inspect/index.ts');

const asProbe = (config: ClientConfig): Reach => ({ ...config, defaultSni: PROBE_NAME });

export const createInspector = (config: ClientConfig): Inspector => ({
  metricsUrls: config.metricsUrls ?? [],
  localRetention: config.localMember?.compactionRetention,
  likelyMetricsUrls: async (clientUrl) => (await load()).likelyMetricsUrls(clientUrl, config),
  metrics: async (url, timeoutMs) => (await load()).readMetrics(url, config, timeoutMs),
  page: async (url, path, timeoutMs) => (await load()).fetchPage(url, path, config, timeoutMs),
  // Our client certificate is not sent to peer URLs. It is not meant for them, and a peer presents its own certificate
  // anyway.
  certificate: async (url, use, timeoutMs) =>
    (await load()).readServedCertificate(
      url,
      use === 'client' ? config : { ...asProbe(config), tls: undefined },
      timeoutMs,
    ),
  peer: async (url, timeoutMs) => (await load()).askPeer(url, asProbe(config), timeoutMs),
  peerClock: async (url, timeoutMs) => (await load()).readPeerClock(url, asProbe(config), timeoutMs),
  requiresCertificate: async (url, timeoutMs) =>
    ['refused', 'closed'].includes(await (await load()).tryCertificate(url, undefined, asProbe(config), timeoutMs)),
  certificateFiles: async () => {
    const { readCertificateFile } = await load();
    const { certFile = '', caFile = '', contents } = config.tls ?? {};
    const read = (flag: FileCertificate['flag'], path: string): FileCertificate[] =>
      path === '' ? [] : readCertificateFile(path, contents).map((certificate) => ({ flag, path, certificate }));
    const authorities = new Set([caFile, config.localMember?.peerCaFile ?? '']);
    return [...read('--cert', certFile).slice(0, 1), ...[...authorities].flatMap((path) => read('--cacert', path))];
  },
});

/** Returns the value of a metric without labels. */
export const metricValue = (samples: readonly Sample[], name: string): number | undefined =>
  samples.find((sample) => sample.name === name)?.value;
