/** k3s, and RKE2, which is built from k3s and has the same files and flags. */
import { chain } from '../../../base/advice/printed-chain.ts';
import { inline, joinAdvice, shell, shellWord } from '../../../base/index.ts';
import type { DistributionRecord, GeneratedSettings, OwnRestore, Renewal } from '../record.ts';

type Program = 'k3s' | 'rke2';

const DATA_DIR = /\/server\/db\/etcd\/?$/;

/** Returns the program's own `--data-dir`, quoted for the shell, if it is not the default. */
function movedFolder(program: Program, dataDir: string | undefined): string | undefined {
  if (dataDir === undefined || !DATA_DIR.test(dataDir)) return undefined;
  const folder = dataDir.replace(DATA_DIR, '') || '/';
  // The default folder below another root is a copy, or the node's disk mounted elsewhere.
  return folder.endsWith(`/var/lib/rancher/${program}`) ? undefined : shellWord(folder);
}

/** A command in a shell does not get the flags of the systemd unit, and would work on the default folder. */
function dataDirFlag(program: Program, dataDir: string | undefined): string {
  const folder = movedFolder(program, dataDir);
  return folder === undefined ? '' : ` --data-dir=${folder}`;
}

/** The script finds the containers by the path of their shims, which is below RKE2's folder. */
function killAll(dataDir: string | undefined): string {
  const folder = movedFolder('rke2', dataDir);
  return `${folder === undefined ? '' : `env RKE2_DATA_DIR=${folder} `}rke2-killall.sh`;
}

const settingsOf = (program: Program): GeneratedSettings => ({
  flags: `etcd-arg in /etc/rancher/${program}/config.yaml`,
  regenerated: 'at-each-start',
  spell: (flag, value) => `${flag}=${value}`,
  // etcd-arg sets only the top-level keys of etcd's configuration file, and the TLS settings are nested.
  fixedFlags: /^(peer-)?((cert|key|trusted-ca)-file|client-cert-auth|auto-tls)$/,
});

const restoreOf = (program: Program, stop: (dataDir: string | undefined) => string): OwnRestore => ({
  before: ({ dataDir }) => [
    `on every server, stop etcd with \`${stop(dataDir)}\``,
    `on one server, comment out any \`server:\` line in /etc/rancher/${program}/config.yaml and config.yaml.d, because a reset is refused while it is set`,
    ...(movedFolder(program, dataDir) === undefined
      ? []
      : ['make sure that --data-dir below is the folder that the service uses, and not a copy']),
    'run this on that server, and add the flags of its systemd unit except --server',
  ],
  // If S3 is configured, the path would be taken for the name of an object in the bucket.
  command: ({ file, dataDir }) =>
    `${program} server --cluster-reset --cluster-reset-restore-path=${file} --etcd-s3=false${dataDirFlag(program, dataDir)}`,
  after: [
    'start that server, and put its `server:` line back',
    'on each other server, move server/db away, make sure that `server:` is set and leads to the restored server, and start it',
  ],
});

function renewalOf(program: Program, unit: string): Renewal {
  const rotate: Renewal['renew'] = ({ dataDir }) =>
    joinAdvice([
      'run ',
      inline(
        shell`${chain(`systemctl stop ${unit}`, `${program} certificate rotate --service=etcd${dataDirFlag(program, dataDir)}`)}; systemctl start ${unit}`,
      ),
    ]);
  return {
    // The number is the time at which the authority was created.
    isIssuer: ({ certificate }) => /^CN=(.+-)?etcd-(server|peer)-ca@\d+$/m.test(certificate.issuer),
    isOnlyAtRestart: true,
    renew: rotate,
    reissue: (input) =>
      joinAdvice([`add any missing name to tls-san in /etc/rancher/${program}/config.yaml, and `, rotate(input)]),
  };
}

const common = (
  program: Program,
  unit: string,
): Pick<DistributionRecord, 'signs' | 'managesMembers' | 'certificates'> => ({
  signs: {
    logLine: new RegExp(`^${program} |/rancher/${program}/|Starting ${program} |${unit}[.]service`),
    dataDir: DATA_DIR,
    dataOnNode: { path: /^(.*)\/server\/db\/etcd$/ },
  },
  managesMembers: true,
  certificates: {
    clientNames: ['server-client', 'client'],
    renewal: renewalOf(program, unit),
    usual: {
      folders: [`/var/lib/rancher/${program}/server/tls/etcd`],
      authority: 'server-ca',
      client: 'server-client',
    },
  },
});

export const k3s: DistributionRecord = {
  ...common('k3s', 'k3s'),
  title: 'k3s',
  restore: restoreOf('k3s', () => 'systemctl stop k3s'),
  service: { unit: 'k3s', embedsEtcd: true },
  settings: settingsOf('k3s'),
  // The file is used with OpenRC.
  log: [
    { kind: 'journal', unit: 'k3s' },
    { kind: 'file', path: '/var/log/k3s.log' },
  ],
};

export const rke2: DistributionRecord = {
  ...common('rke2', 'rke2-server'),
  title: 'RKE2',
  restore: restoreOf('rke2', killAll),
  service: { unit: 'rke2-server', killAll },
  settings: { ...settingsOf('rke2'), rewritesWhileRunning: true },
  // The unit's journal has the lines of RKE2's etcd client and of a temporary etcd, but not the member's lines.
  log: [{ kind: 'pod', namespace: 'kube-system', container: 'etcd' }],
  serviceLog: [{ kind: 'journal', unit: 'rke2-server' }],
};

/**
 * Tells k3s from RKE2, whose data directories can have the same path.
 * @param runsApart whether etcd has a process or pod of its own, which only RKE2 gives it. Undefined if that is unknown.
 */
export function k3sOrRke2(dataDir: string, runsApart: boolean | undefined): Program {
  const named = /\/(k3s|rke2)[^/]*\/server\/db\/etcd\/?$/.exec(dataDir)?.[1];
  return named === 'rke2' || (runsApart ?? named !== 'k3s') ? 'rke2' : 'k3s';
}

/**
 * Files that only RKE2 has, relative to etcd's data directory. The manifest alone is not enough, because
 * rke2-killall.sh removes it.
 */
export const RKE2_FILES = ['../../../agent/pod-manifests/etcd.yaml', '../../../bin/kubelet'];
