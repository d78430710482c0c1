import { randomBytes } from 'node:crypto';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { type FileLock, notLocked, tryLockFile } from '../../base/files/file-lock.ts';
import { nodeFiles } from '../../base/files/node-files.ts';
import { discardTree } from '../../base/files/directories.ts';
import { Spool } from '../../base/files/spool.ts';
import { type FileSystem, isPowerShell, type Warning } from '../../base/index.ts';
import { exposureWarnings, readText, writePrivateText } from '../../base/files/text-files.ts';
import type { KeyFile } from '../../offline/snapshot/index.ts';
import type { EtcdPki, PkiPaths } from '../../server/pki/index.ts';
import type { EmbeddedCluster } from '../cluster.ts';
import { makeClusterDirectory } from '../cluster-storage.ts';
import type { Mapping } from '../data/first-keys.ts';
import { launch } from '../launch.ts';
import { StartError } from '../options.ts';
import { checkKeptMembers, isPrivate, markLoading, markPrivate } from './kept-members.ts';
import { type ClientVariables, powerShellLines, shellLines, type TlsPaths, variablesOf } from './variables.ts';

export interface SandboxOptions extends Mapping {
  readonly size: number;
  /** The port of the first member; the next members use the following ports. 0 picks free ports. */
  readonly port: number;
  /**
   * The directory for data and certificates. If undefined, data is kept in memory and certificates go into `tmpDir`.
   */
  readonly dataDir: string | undefined;
  /** The path of the first keys, as the option `data` of `startCluster` takes it. */
  readonly data?: string | undefined;
  readonly allowPartialNames?: boolean | undefined;
  /** The keys that open `data` if it is encrypted. */
  readonly identity?: KeyFile | undefined;
  readonly tls: boolean;
  /** With `tls`: absolute paths of certificates to use instead of generating them. */
  readonly certificates?: TlsPaths & { readonly cert: string; readonly key: string };
  /** With generated certificates: false lets clients connect without a client certificate. */
  readonly clientCertAuth?: boolean;
  /** If undefined, only the keys of a real cluster get authentication, and only without client certificates. */
  readonly auth?: boolean | undefined;
  readonly tmpDir: string;
}

export interface RunningSandbox {
  readonly endpoints: readonly string[];
  /** The environment variables for etcdctl. A variable whose value is undefined must be unset. */
  readonly env: ClientVariables;
  /** A file with the variables, for other shells. Only its owner can read it. */
  readonly envFile: string;
  /** Set if authentication was enabled without being asked for. */
  readonly hasDefaultAuth?: boolean;
  /** Says if other users can read the keys or the password, and if the data cannot be locked. */
  readonly warnings?: readonly Warning[];
  stop(): Promise<void>;
}

/**
 * Starts the cluster and writes the files that clients need.
 * @param signal ends the start
 * @throws StartError, FileError
 */
export async function startSandbox(options: SandboxOptions, signal?: AbortSignal): Promise<RunningSandbox> {
  const files = nodeFiles;
  const directory = options.dataDir ?? (await mkdtemp(join(options.tmpDir, 'etcdctl-sandbox-')));
  let lock: FileLock | undefined;
  const discard = (): void => {
    lock?.release();
    if (options.dataDir === undefined) discardTree(files, directory);
  };
  try {
    await makeClusterDirectory(directory);
    if (options.dataDir !== undefined) lock = lockDirectory(directory);
    checkKeptMembers(files, directory, options);
    const { certificates, clientCertAuth = true } = options;
    const pki = options.tls && !certificates ? await pkiIn(files, join(directory, 'pki')) : undefined;
    // A sandbox never returns to its first keys, so they are needed only until the members have them.
    using spool = new Spool({ memoryBytes: DATA_MEMORY_BYTES });
    const seed = options.data === undefined ? undefined : await readData(options.data, options, spool, signal);
    if (seed?.isPrivate) markPrivate(files, directory);
    const hasDefaultAuth = options.auth === undefined && needsAuth(files, directory, options);
    const password = options.auth || hasDefaultAuth ? passwordIn(files, join(directory, PASSWORD_FILE)) : undefined;
    markLoading(files, directory, options.data !== undefined);
    const cluster = await launch(
      {
        size: options.size,
        storage: options.dataDir === undefined ? 'memory' : 'disk',
        ...(options.dataDir !== undefined && { dataDir: options.dataDir }),
        tls: options.tls && (certificates ?? (clientCertAuth || { client: false })),
        auth: password === undefined ? false : { rootPassword: password },
        listen: { port: options.port },
        startTimeoutMs: options.data === undefined ? START_TIMEOUT_MS : LOAD_TIMEOUT_MS,
      },
      {
        openEtcd3: noClient,
        signal,
        firstKeys: seed?.entries,
        unsavedPassword: password,
        ...(pki && { pki: pki.issued }),
      },
    );
    markLoading(files, directory, false);
    if (options.auth === false) await endKeptAuth(files, directory, cluster);
    const { endpoints } = cluster;
    const generated = pki && {
      ca: pki.paths.ca.cert,
      ...(clientCertAuth && { client: pki.paths.apiserverEtcdClient }),
    };
    const env = variablesOf({ endpoints, tls: certificates ?? generated, credentials: cluster.credentials });
    const envFile = join(directory, isPowerShell() ? 'env.ps1' : 'env');
    writePrivateText(files, envFile, isPowerShell() ? powerShellLines(env) : shellLines(env));
    return {
      endpoints,
      env,
      envFile,
      hasDefaultAuth,
      warnings: [
        ...[pki?.paths.ca.key, password && envFile].flatMap((path) => (path ? exposureWarnings(files, path) : [])),
        // The members report a missing lock in their log, which a sandbox does not show.
        ...(lock?.held === false ? [NOT_LOCKED] : []),
      ],
      stop: async () => {
        await cluster.stop();
        if (options.dataDir !== undefined) files.remove(envFile);
        discard();
      },
    };
  } catch (error) {
    discard();
    throw error;
  }
}

async function readData(path: string, options: SandboxOptions, spool: Spool, signal: AbortSignal | undefined) {
  const { firstKeys } = await import('../data/first-keys.ts');
  return firstKeys(path, { ...options, spool, signal });
}

/** Every account of this host can connect to the sandbox, although it may not read the snapshot that the keys are from. */
function needsAuth(files: FileSystem, directory: string, options: SandboxOptions): boolean {
  if (!isPrivate(files, directory)) return false;
  const { tls, certificates, clientCertAuth = true } = options;
  const demandsCertificates = tls && (certificates ? certificates.client !== undefined : clientCertAuth);
  // The kept data of an earlier start still has its authentication.
  return !demandsCertificates || files.stat(join(directory, PASSWORD_FILE)) !== undefined;
}

/** The first start has enabled authentication without being asked, so `auth: false` has to undo that in the kept data. */
async function endKeptAuth(files: FileSystem, directory: string, cluster: EmbeddedCluster): Promise<void> {
  const path = join(directory, PASSWORD_FILE);
  if (!isPrivate(files, directory) || files.stat(path) === undefined) return;
  try {
    await cluster.disableAuth();
    files.remove(path);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** Two sandboxes that start at once would otherwise each lock some of the members, and both fail. */
function lockDirectory(directory: string): FileLock {
  const lock = tryLockFile(directory, 'exclusive');
  if (lock === undefined) throw new StartError(`another sandbox is running in ${directory}: use another --data-dir`);
  return lock;
}

const NOT_LOCKED = notLocked('the data', 'a second sandbox in this directory would damage it');
const START_TIMEOUT_MS = 30_000;
/** The start includes the writes of `data`, which take minutes for the largest snapshot. */
const LOAD_TIMEOUT_MS = 30 * 60_000;
/** Further keys of a snapshot wait in a temporary file. */
const DATA_MEMORY_BYTES = 8 * 1024 * 1024;
const PASSWORD_BYTES = 18;
const PASSWORD_FILE = 'root-password';

const noClient = (): never => {
  throw new StartError('a sandbox has no client of its own');
};

/** Reads the existing certificates, or creates new ones. */
async function pkiIn(files: FileSystem, directory: string): Promise<{ issued: EtcdPki; paths: PkiPaths }> {
  const { issueEtcdPki, readPki, writePki } = await import('../../server/pki/index.ts');
  const nowMs = Date.now();
  const issued = readPki(files, directory, nowMs) ?? (await issueEtcdPki({ nowMs }));
  return { issued, paths: writePki(files, directory, issued) };
}

/**
 * Reads or creates the file with the root password, next to the data. Storing it there is safe, because anybody who can
 * read that directory can already read the data.
 */
function passwordIn(files: FileSystem, path: string): string {
  if (files.stat(path) === undefined) writePrivateText(files, path, randomBytes(PASSWORD_BYTES).toString('base64url'));
  return readText(files, path).trim();
}
