/** Collects the facts about this node that `doctor` checks. Loaded only with `--local`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { attempt, ifReadable, PROBE_NAME } from '../../../base/index.ts';
import type { ClientConfig } from '../../../client/index.ts';
import { askPeer, tryCertificate } from '../../../client/inspect/index.ts';
import { recordOf } from '../../../ecosystem/distributions/index.ts';
import {
  dialingPair,
  folderDoubt,
  type LocalNode,
  type MemberSettings,
  type PairFiles,
  valueOf,
} from '../facts/index.ts';
import { standardChain, standardKey } from '../../../protocol/grpc/index.ts';
import { refusedSettings } from '../../../ecosystem/upgrade/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { startBeforeChange } from '../member/differences.ts';
import type { LocalMember } from '../member/local-member.ts';
import type { NamedFiles } from '../files/named-files.ts';
import { below, statOf } from '../files/node-root.ts';
import { isInNodeNetwork } from '../member/reach.ts';
import { deniedReader, writeProblem } from './access.ts';
import { findApiServer } from './api-server.ts';
import { replacedProgram, unmountedData } from './container.ts';
import { dataDirectoryOf } from './data-directory.ts';
import { diskFault } from './disk.ts';
import { firstSignOfApiServer, kubeletCertificate, releaseOfNode } from './kubernetes.ts';
import { nodeNetwork } from './network.ts';
import { otherStores } from './other-stores.ts';
import { proxyVariable } from './proxy-variable.ts';
import { isMisplaced, settingMistakes } from './setting-mistakes.ts';
import { throttlingOf } from './throttling.ts';
import { isOwnOrGone, portHolders } from './ports.ts';

/**
 * The timeout is short, because an outdated address in `--initial-cluster` may never answer and would delay the report.
 */
const PROBE_TIMEOUT_MS = 1500;

/**
 * Returns undefined if the member's settings are unknown, because neither a process nor a manifest, unit or
 * configuration file was found.
 */
export function localNode(
  local: LocalMember,
  config: ClientConfig,
  requestTimeoutMs: number,
): Omit<LocalNode, 'advice'> | undefined {
  const { running, definition, advice, root, distribution } = local;
  if (definition === undefined || advice === undefined) return undefined;
  const next = local.nextStart ?? definition;
  const timeoutMs = Math.min(requestTimeoutMs, PROBE_TIMEOUT_MS);
  // A file is read with the permissions of the user who controls the process, manifest or unit that names the file.
  const readers = new Map<string, NamedFiles>();
  const settings = settingsOf(next, (path) => readers.set(path, next.files));
  const process = running && settingsOf(running, (path) => readers.has(path) || readers.set(path, running.files));
  // File errors are ignored in this file. The check that needs an unreadable file reports it.
  const apiServer = ifReadable(() => findApiServer(root));
  for (const path of [apiServer?.pair?.cert, apiServer?.pair?.key, apiServer?.caFile]) {
    if (apiServer && path) readers.set(path, apiServer.files);
  }
  const readFile = (path: string): Buffer => (readers.get(path) ?? definition.files).read(path);
  const load = ({ cert, key }: PairFiles) => ({ cert: standardChain(readFile(cert)), key: standardKey(readFile(key)) });
  const reach = { variables: config.variables, redirects: config.redirects, defaultSni: PROBE_NAME };
  // A folder that is only a guess proves nothing about the member.
  const doubt = definition.dataDirDoubt ?? folderDoubt(definition);
  const alsoInUse = [next.dataDir, next.walDir, ...local.otherDataDirs];
  return {
    settings,
    process,
    isStopped: isStopped(local),
    isGenerated: recordOf(distribution).settings?.regenerated === 'at-each-start',
    clientUrl: local.clientUrl,
    differences: local.differences,
    definitionError: local.nextStartError,
    refusedSettings: refusedSettings(next, advice),
    mistakes: () => ifReadable(() => settingMistakes(next)) ?? [],
    unmountedData: unmountedData(local),
    container: local.container?.record?.advice,
    replacedProgram: ifReadable(() => replacedProgram(local)),
    duplicates: local.manifestCopies,
    data: doubt ? undefined : dataDirectoryOf(definition, root, (pid) => isOwnOrGone(local, pid), alsoInUse),
    nextData: local.differences.length > 0 ? dataDirectoryOf(next, root) : undefined,
    otherStores: (lastRun) => otherStores(local, next, lastRun),
    diskFault: () => diskFault(local, next),
    kubernetesWorkedAt: () => attempt(() => firstSignOfApiServer(root)),
    portHolders: (ports) => attempt(() => portHolders(local, ports)),
    program: next.program,
    user: local.user && (local.user.name ?? String(local.user.uid)),
    network: sharesNetwork(local) ? nodeNetwork(timeoutMs) : undefined,
    isIsolated: local.isIsolated,
    isPublished: (port) => (local.container?.record?.network()?.published(port).length ?? 0) > 0,
    apiServer,
    kubernetesRelease: () => releaseOfNode(root),
    kubeletCertificate: () => (distribution === 'kubeadm' ? attempt(() => kubeletCertificate(root)) : undefined),
    toolPairs: toolPairs(local, next, settings, apiServer?.pair !== undefined),
    openFiles: () => running && attempt(() => openFilesOf(running.source)),
    throttling: () => (running && attempt(() => throttlingOf(running.source, root))) ?? [],
    proxyVariable: (url) => running && proxyVariable(running.env, url),
    readFile,
    startBeforeChange: (path) => running && ifReadable(() => startBeforeChange(running.source, path)),
    deniedReader: (path) => deniedReader(local, path),
    writeProblem: () => writeProblem(local, next),
    tryCertificate: async (url, pair) => tryCertificate(url, load(pair), reach, timeoutMs),
    async askPeer(url) {
      // The peer's certificate is not verified, because the response is only used for diagnosis and nothing secret is
      // sent.
      const pair = dialingPair(settings);
      const loaded = { ...(pair && ifReadable(() => load(pair))), ca: '', skipVerify: true };
      const tls = { certFile: '', keyFile: '', caFile: '', serverName: '', skipVerify: true, loaded };
      const answer = await askPeer(url, { ...reach, tls: /^(https|unixs):/.test(url) ? tls : undefined }, timeoutMs);
      if (answer.kind === 'etcd') return answer;
      return answer.kind === 'locked' ? 'locked' : answer.reason;
    },
  };
}

/**
 * A missing etcd process does not always mean that the member is stopped. k3s runs etcd inside its own process, and if even
 * process 1 is not visible, /proc is restricted or not mounted.
 */
const isStopped = ({ running, distribution, root }: LocalMember): boolean =>
  running === undefined &&
  !recordOf(distribution).service?.embedsEtcd &&
  ifReadable(() => statOf(below(root, '/proc/1/cmdline'))) !== undefined;

/** Returns the settings without the keys that etcd ignores. @param onPath is called with each translated path */
export function settingsOf(view: MemberDefinition, onPath: (path: string) => unknown): MemberSettings {
  return {
    kind: view.kind,
    source: view.source,
    configFile: view.configFile,
    settings: view.settings.filter((setting) => !isMisplaced(setting)),
    gaps: view.gaps,
    pathOf(path) {
      const found = view.pathOf(path);
      onPath(found);
      return found;
    },
  };
}

/** Throws if the process has ended, or belongs to another user. @param folder `/proc/PID` */
function openFilesOf(folder: string): ReturnType<LocalNode['openFiles']> {
  const limit = /^Max open files +(\d+)/m.exec(readFileSync(join(folder, 'limits'), 'utf8'))?.[1];
  return limit === undefined ? undefined : { open: readdirSync(join(folder, 'fd')).length, limit: Number(limit) };
}

const sharesNetwork = ({ isIsolated, root, running }: LocalMember): boolean =>
  !isIsolated && (running !== undefined || isInNodeNetwork(root));

/**
 * @param hasApiServer if true, the API server's certificate is left out here, because it is taken from the API server's
 * own settings
 */
function toolPairs(
  { distribution }: LocalMember,
  definition: MemberDefinition,
  settings: MemberSettings,
  hasApiServer: boolean,
): PairFiles[] {
  const folder = posix.dirname(valueOf(definition, 'cert-file') ?? '');
  return (recordOf(distribution).certificates?.clientNames ?? [])
    .filter((name) => !(hasApiServer && name.includes('apiserver')))
    .flatMap((name) => {
      const [cert, key] = ['crt', 'key'].map((extension) =>
        ifReadable(() => settings.pathOf(posix.join(folder, `${name}.${extension}`))),
      );
      return cert && key && ifReadable(() => statOf(cert)) ? { cert, key } : [];
    });
}
