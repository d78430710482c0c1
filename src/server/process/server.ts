import { existsSync, readdirSync } from 'node:fs';
import { nodeFiles, unsyncedFiles } from '../../base/files/node-files.ts';
import { type FileSystem, logOf, type LogSink, systemClock } from '../../base/index.ts';
import { dataDirPaths, isLogFileName } from '../../storage/schema/index.ts';
import { Member, MemberRemovedError, REMOVAL_GRACE_MS } from '../member/index.ts';
import { Metrics } from '../metrics/index.ts';
import { startCompactor } from './auto-compaction.ts';
import { readRetention } from './check-settings.ts';
import { initialClusterBySrv } from './discover-srv.ts';
import { memberOptions } from './member-options.ts';
import { gateFamily } from './metrics/gate-metrics.ts';
import { measuredFiles } from './metrics/measured-files.ts';
import { openPeers } from './open-peers.ts';
import { listenForClients, logServing, serveClients } from './serve-clients.ts';
import type { ServerSettings } from './settings.ts';
import { summaryOf } from './summary.ts';
import { withSelfSigned } from './tls/self-signed.ts';

/** A running member with its listeners. */
export interface RunningServer {
  /** Resolves with the reason if the member ends without a call of `stop`. */
  readonly whenEnded: Promise<Error>;
  /** Transfers leadership, closes all connections and syncs the data to disk. */
  stop(): Promise<void>;
}

/**
 * etcd's request timeout is this value plus two election timeouts. At shutdown, calls in progress get one request
 * timeout to finish.
 */
const REQUEST_TIMEOUT_MS = 5_000;

/**
 * Starts the server. Resolves when it is ready to serve clients.
 * @param disk the file system that contains the data directory
 * @throws SettingsError, MemberStartError, and errors of the listeners and the storage. Everything is closed after an
 * error.
 */
export async function startServer(
  given: ServerSettings,
  log: LogSink,
  disk: FileSystem = given.unsafeNoFsync ? unsyncedFiles : nodeFiles,
): Promise<RunningServer> {
  const closers: (() => Promise<void> | void)[] = [];
  const stop = async (): Promise<void> => {
    for (const close of closers.splice(0).toReversed()) await close();
  };
  try {
    const settings = await withSelfSigned(await withDiscovered(given, log), log);
    log({ level: 'info', message: 'starting an etcd server', fields: summaryOf(settings, isInitialized(settings)) });
    const metrics = new Metrics();
    // Bind all ports and read the TLS files first. If that fails, no data directory has been created and no member has
    // joined the cluster.
    const { gate, urls } = await listenForClients(settings, logOf('serve', log));
    closers.push(() => gate.close());
    const { network, peers } = await openPeers(settings, metrics, logOf('peer', log));
    closers.push(() => peers.close());
    closers.push(() => network.close());
    const files = measuredFiles(disk, systemClock, metrics);
    const options = memberOptions(settings, network, files, logOf('member', log));
    const member = await Member.start({ ...options, metrics });
    closers.push(() => member.stop());
    const cancelCompaction = compactBySettings(settings, member, log);
    closers.push(cancelCompaction);
    // As in etcd, clients are served only after the member has published its name and client URLs to the cluster.
    const isPublished = Promise.race([member.whenReady, member.whenEnded.then((reason) => Promise.reject(reason))]);
    const whenReady = isPublished.then(() => defragmentAtStart(settings, member, log));
    whenReady.catch(() => undefined); // The failure is thrown below, unless the listeners fail first.
    const served = await serveClients(settings, member, {
      gate,
      whenReady,
      metrics: () => [gateFamily(settings.gates)],
      log: logOf('serve', log),
    });
    let graceMs = REQUEST_TIMEOUT_MS + 2 * settings.electionMs;
    const whenEnded = member.whenEnded.then((reason) => {
      // A removed member only has to send the responses that it has. Its other calls can no longer succeed.
      if (reason instanceof MemberRemovedError) graceMs = REMOVAL_GRACE_MS;
      return reason;
    });
    closers.push(() => served.close(graceMs));
    await whenReady;
    for (const url of urls) logServing(url, logOf('serve', log));
    // Scripts that start servers wait for this message and then connect immediately.
    log({ level: 'info', message: 'ready to serve client requests', fields: {} });
    return { whenEnded, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Whether the member has a write-ahead log from an earlier start. */
function isInitialized({ dataDir, walDir }: ServerSettings): boolean {
  const { walDir: directory } = dataDirPaths(dataDir, walDir);
  return existsSync(directory) && readdirSync(directory).some(isLogFileName);
}

/** On the first start with --discovery-srv, reads the initial cluster from DNS. */
async function withDiscovered(settings: ServerSettings, log: LogSink): Promise<ServerSettings> {
  if (settings.discoverySrv === '' || isInitialized(settings)) return settings;
  return { ...settings, initialCluster: await initialClusterBySrv(settings, log) };
}

/** Defragments the database if it has at least --bootstrap-defrag-threshold-megabytes of free space. */
async function defragmentAtStart(
  { bootstrapDefragMegabytes }: ServerSettings,
  member: Member,
  log: LogSink,
): Promise<void> {
  if (bootstrapDefragMegabytes === 0) return;
  const { dbSize, dbSizeInUse } = await member.maintenance.status({ asRoot: true });
  const free = dbSize - dbSizeInUse;
  const threshold = BigInt(bootstrapDefragMegabytes) * 1024n * 1024n;
  const fields = { 'current-db-size-bytes': dbSize, 'current-db-size-in-use-bytes': dbSizeInUse };
  if (free < threshold) {
    const more = { ...fields, 'experimental-bootstrap-defrag-threshold-bytes': threshold };
    return log({ level: 'info', message: 'Skipping defragmentation', fields: more });
  }
  await member.maintenance.defragment({ asRoot: true });
  log({ level: 'info', message: 'defragmented at the start', fields });
}

/** Starts automatic compaction (etcd's --auto-compaction-mode and -retention). Returns a function that stops it. */
function compactBySettings(settings: ServerSettings, member: Member, log: LogSink): () => void {
  const retention = readRetention(settings.autoCompaction.mode, settings.autoCompaction.retention);
  if (retention === undefined) return () => {};
  return startCompactor(retention, {
    clock: systemClock,
    log,
    revision: () => member.header().revision,
    isLeader: () => member.leaderId === member.id,
    compact: (revision) => member.kv.compact({ revision, physical: false }, { asRoot: true }),
  });
}
