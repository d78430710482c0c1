/**
 * Decides what the tests and their children see of the machine. The defaults are foreign on purpose: UTC and plain folder
 * names would hide faults of the product.
 */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { DIRECTORY_VARIABLES, type Environment, findReleases, SERIES } from '../servers/binaries.ts';

/** This zone is 12:45 hours ahead of UTC, and has its summer time in January. */
const TIME_ZONE = 'Pacific/Chatham';

/** The only variables of the caller that reach a test unchanged. docs/internals/test-suites.md describes our own. */
const KEPT_VARIABLES = [
  /^(TEST_DEPTH|TEST_SERIES|SEED|JUDGE_SEEDS|REWRITE_RECORDINGS|STAGE_RESULTS|PARITY_\w+|\w+_TESTDATA)$/,
  /^(ETCD_BIN_\d+|ETCD_REQUIRED|ETCD(CTL)?_UNDER_TEST|KUBE\d*_BIN|HELM_PROGRAMS)$/,
  /^(WINE|WINDOWS_NODE_DIR|QEMU_AARCH64|UNPACKED_\w+|HAPROXY|PWSH|PROMTOOL|NODE_EXPORTER)$/,
  // vitest, the debuggers of editors, and a Node.js with libraries outside the usual folders need these.
  /^(VITEST\w*|TEST|CI|GITHUB_(ACTIONS|STEP_SUMMARY)|NODE_(ENV|OPTIONS|EXTRA_CA_CERTS)|VSCODE_\w+|LD_LIBRARY_PATH)$/,
];

/** These programs could reach a cluster of the caller, for example as a wrapper with its certificates. */
const HIDDEN_PROGRAMS = ['etcd', 'etcdctl', 'etcdutl', 'kubectl', 'kubectl-etcdctl'];

/** The path of a Unix socket has room for about 100 bytes, and the tests need most of them. */
const MAX_PARENT_BYTES = 20;

/** Creates the folders of a test run, and returns all its variables. */
export function createEnvironment(caller: Environment): { variables: Environment; remove: () => void } {
  const releases = findReleases(caller, SERIES);
  const parent = [tmpdir(), '/tmp'].find((path) => Buffer.byteLength(realpathSync(path)) <= MAX_PARENT_BYTES);
  const top = mkdtempSync(join(realpathSync(parent ?? tmpdir()), 'tést run-'));
  // As root, some tests start programs as another user.
  chmodSync(top, 0o711);
  const folder = (name: string): string => {
    mkdirSync(join(top, name));
    return join(top, name);
  };
  const home = caller['HOME'] ?? homedir();
  const variables = {
    ...Object.fromEntries(Object.entries(caller).filter(([name]) => KEPT_VARIABLES.some((kept) => kept.test(name)))),
    ...Object.fromEntries(releases.map(({ series, etcd }) => [DIRECTORY_VARIABLES[series], dirname(etcd)])),
    ...npmSettings(caller, home),
    // The cache of .ci/fetch stays in the caller's home folder.
    TEST_DOWNLOADS: join(caller['XDG_CACHE_HOME'] || join(home, '.cache'), 'etcdctl-ci'),
    // Without KUBECONFIG and the XDG variables, the kubeconfig and the contexts are looked for in this folder.
    HOME: folder('home'),
    TMPDIR: folder('tmp'),
    // Our tools look in this folder for the host's member, and for the host's file that sets ETCDCTL_REPLACES.
    TEST_ETCD_HOST_ROOT: folder('root'),
    PATH: pathOf(caller['PATH'] ?? '', folder),
    TZ: TIME_ZONE,
    LANG: process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8',
  };
  return { variables, remove: () => rmSync(top, { recursive: true, force: true, maxRetries: 3 }) };
}

/** Replaces the variables and the umask of this process. Returns a function that restores them. */
export function enterEnvironment(): () => void {
  const caller = { ...process.env };
  const umask = process.umask(0o022);
  const { variables, remove } = createEnvironment(caller);
  replaceVariables(variables);
  return () => {
    replaceVariables(caller);
    process.umask(umask);
    remove();
  };
}

function replaceVariables(variables: Environment): void {
  for (const name of Object.keys(process.env)) delete process.env[name];
  for (const [name, value] of Object.entries(variables)) if (value !== undefined) process.env[name] = value;
}

/** The long tests install packages, for which npm needs the caller's registry, proxy and cache. */
function npmSettings(caller: Environment, home: string): Environment {
  const read = (name: string): string | undefined => caller[name] ?? caller[name.toUpperCase()];
  return {
    NPM_CONFIG_USERCONFIG: read('npm_config_userconfig') ?? join(home, '.npmrc'),
    NPM_CONFIG_CACHE: read('npm_config_cache') ?? join(home, '.npm'),
    NPM_CONFIG_REGISTRY: read('npm_config_registry'),
    NPM_CONFIG_HTTPS_PROXY: read('npm_config_https_proxy') ?? read('https_proxy'),
    NPM_CONFIG_NOPROXY: read('npm_config_noproxy') || read('no_proxy'),
    NPM_CONFIG_UPDATE_NOTIFIER: 'false',
  };
}

/**
 * The running Node.js comes first, because the shim of a version manager needs the caller's home folder. A folder that has
 * a hidden program is replaced by links to its other programs.
 */
function pathOf(callerPath: string, folder: (name: string) => string): string {
  const directories = new Set([dirname(process.execPath), ...callerPath.split(delimiter).filter(isAbsolute)]);
  const visible = [...directories].map((directory, at) => {
    if (!HIDDEN_PROGRAMS.some((name) => existsSync(join(directory, name)))) return directory;
    const links = folder(`bin${at}`);
    for (const name of readdirSync(directory))
      if (!HIDDEN_PROGRAMS.includes(name)) symlinkSync(join(directory, name), join(links, name));
    return links;
  });
  return visible.join(delimiter);
}
