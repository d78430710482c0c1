/** Each source of a target leads to a cluster of its own. The tests combine two sources, and see which cluster gets a put. */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { globalFlags, variableName } from '../../../../src/cli/connection/index.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { main } from '../../../../src/cli/main.ts';
import { variablesOf } from '../../../../src/embed/sandbox/variables.ts';
import { fakeIo, type FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { Home } from '../../../support/home.ts';
import { installKubectl } from '../kubectl/pods.ts';
import { nodeOf, type Server, startServers } from './servers.ts';

const NAMES = ['flag', 'only', 'variable', 'context', 'local', 'pod', 'dns', 'sandbox'] as const;
type Name = (typeof NAMES)[number];

const home = new Home();
const servers = {} as Record<Name, Server>;

vi.mock('../../../../src/client/endpoints/discovery.ts', () => ({ discoverEndpoints: async () => [servers.dns.url] }));

beforeAll(async () => {
  await Promise.all(NAMES.map(async (name) => ([servers[name]] = (await startServers(1)) as [Server])));
  home.write('saved', { endpoints: [servers.context.url] });
  installKubectl(home.path);
  const { port } = new URL(servers.pod.url);
  const pod = {
    metadata: { name: 'etcd-0', namespace: 'kube-system', labels: { component: 'etcd' } },
    spec: { containers: [{ name: 'etcd', command: ['etcd', ...servers.pod.flags] }] },
    status: { phase: 'Running' },
  };
  // Within the pod, every port leads to the pod's member.
  const ports = Object.fromEntries(NAMES.map((name) => [`etcd-0:${new URL(servers[name].url).port}`, Number(port)]));
  writeFileSync(`${home.path}/script.json`, JSON.stringify({ pods: [pod], ports, programs: {}, fields: {} }));
});

afterAll(async () => {
  await Promise.all(Object.values(servers).map((server) => server.stop()));
});

const sandboxVariables = () =>
  variablesOf({ endpoints: [servers.sandbox.url], tls: undefined, credentials: undefined });

/** The sources by the global flag that sets them. Each can be given as a flag and as a variable. */
const VALUES = {
  endpoints: (isVariable: boolean) => servers[isVariable ? 'variable' : 'flag'].url,
  onlyEndpoints: () => servers.only.url,
  context: () => 'saved',
  local: () => 'true',
  kubePod: () => 'kube-system/etcd-0',
  discoverySrv: () => 'etcd.invalid',
};

/** These flags refine a source, or say how to log in. */
const DETAILS = `localMember localRoot kubeContext kubeconfig discoverySrvName insecureDiscovery metricsUrls
  cert key cacert user password authJwtToken insecureTransport insecureSkipTlsVerify`.split(/\s+/);

const UNRELATED = `debug writeOut hex yes dialTimeout commandTimeout keepaliveTime keepaliveTimeout maxRequestBytes
  maxRecvBytes`.split(/\s+/);

/** `--name` is a flag, and `$name` its variable. `current` is the current context. */
const SOURCES = [...Object.keys(VALUES).flatMap((key) => [`--${key}`, `$${key}`]), 'current', 'sandbox'];

/**
 * The cluster that changes, for each source with itself and with each later source. `-` is a refusal. `?` is a question
 * to the person in the sandbox's shell, who says no. The variables were set before the sandbox started.
 */
const EXPECTED = `
--endpoints     flag flag     only only -       -        -     flag     pod pod     dns dns     flag     ?
$endpoints           variable only only context -        local variable pod pod     dns dns     variable sandbox
--onlyEndpoints               only only only    only     -     only     pod pod     only only   only     ?
$onlyEndpoints                     only -       -        -     only     pod pod     only only   only     sandbox
--context                               context context  -     context  -   context -   context context  ?
$context                                        context  -     -        -   -       -   -       context  sandbox
--local                                                  local local    -   local   -   local   local    ?
$local                                                         local    pod pod     dns dns     local    sandbox
--kubePod                                                               pod pod     pod pod     pod      ?
$kubePod                                                                    pod     pod pod     pod      sandbox
--discoverySrv                                                                      dns dns     dns      ?
$discoverySrv                                                                           dns     dns      sandbox
current                                                                                         context  sandbox
sandbox                                                                                                  sandbox`;

const rows = EXPECTED.trim()
  .split('\n')
  .map((row) => row.split(/ +/));
const pairs = rows.flatMap(([first = '', ...cells], at) =>
  cells.map((cell, n) => [first, SOURCES[at + n]!, cell] as const),
);

async function put(sources: readonly string[], more: readonly string[] = [], options: FakeIoOptions = {}) {
  const key = crypto.randomUUID();
  const args = ['put', key, '1', '--command-timeout=30s', '--dial-timeout=30s', ...more];
  const env: Record<string, string> = { ...home.env, PATH: `${home.path}/bin` };
  for (const [name, value] of Object.entries(VALUES)) {
    if (sources.includes(`--${name}`)) args.push(`--${flagName(name)}=${value(false)}`);
    if (sources.includes(`$${name}`)) env[variableName(name)] = value(true);
  }
  home.use(sources.includes('current') ? 'saved' : '');
  const isInSandbox = sources.includes('sandbox');
  if (isInSandbox) Object.assign(env, sandboxVariables(), { SANDBOX_ETCD_SHELL: '1' });
  env['ETCDCTL_LOCAL_ROOT'] = nodeOf(servers.local).path;
  const io = fakeIo({ tty: isInSandbox, stdin: 'n\n', ...options, env: { ...env, ...options.env } });
  const code = await main(etcdctlTree, args, io);
  const changed = await Promise.all(NAMES.map(async (name) => ((await servers[name].has(key)) ? [name] : [])));
  return { code, changed: changed.flat(), err: io.err(), isAsked: io.err().includes('not the sandbox. Go on?') };
}

it('each global flag is a source with its pairs, a detail of a source, or unrelated to the connection', () => {
  expect([...Object.keys(VALUES), ...DETAILS, ...UNRELATED].sort()).toEqual(Object.keys(globalFlags).sort());
  expect(rows.map(([first, ...cells]) => [first, cells.length])).toEqual(
    SOURCES.map((source, at) => [source, SOURCES.length - at]),
  );
});

it('a sandbox sets or removes the variable of each global flag for the connection', () => {
  const needed = Object.keys(globalFlags).filter((key) => !UNRELATED.includes(key));
  expect(needed.map(variableName).filter((name) => !(name in sandboxVariables()))).toEqual([]);
});

it.each(pairs)('with %s and %s, the cluster that a put changes is: %s', async (first, second, expected) => {
  const isRefused = expected === '-' || expected === '?';
  const { code, ...result } = await put([first, second]);
  expect({ ...result, isRefused: code !== 0 }).toEqual({
    changed: isRefused ? [] : [expected],
    isRefused,
    isAsked: expected === '?',
    err: expect.any(String),
  });
});

describe('a change that leaves the sandbox', () => {
  const sources = ['sandbox', '--endpoints'];

  it('the answer y and the flag --yes allow the change, but ETCDCTL_YES does not', async () => {
    expect(await put(sources, [], { stdin: 'y\n' })).toMatchObject({ changed: ['flag'], isAsked: true });
    expect(await put(sources, ['--yes'])).toMatchObject({
      changed: ['flag'],
      err: expect.stringContaining('not the sandbox'),
    });
    expect(await put(sources, [], { env: { ETCDCTL_YES: 'true' } })).toMatchObject({ changed: [], isAsked: true });
  });

  it('the script of sandbox -- COMMAND is not asked, even on a terminal', async () => {
    const script = { env: { SANDBOX_ETCD_SHELL: '' }, isBehindExec: true };
    expect(await put(sources, [], script)).toMatchObject({ code: 0, changed: ['flag'], err: '' });
  });
});
