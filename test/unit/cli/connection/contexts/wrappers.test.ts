/** integration/cli/contexts/wrappers.test.ts runs the same forms against two clusters. */
import { beforeEach, describe, expect, it } from 'vitest';
import { isThisMachine } from '../../../../../src/cli/commands/context/dropped-wrappers.ts';
import { readPastedText } from '../../../../../src/cli/connection/pasted/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { Home } from '../../../../support/home.ts';
import { bodyOf, WARNING, wrapperForms } from '../../../../support/wrapper-forms.ts';

const SSH = 'ssh staging.invalid CALL';
const DOCKER = 'docker exec etcd CALL';

let home: Home;
beforeEach(() => void (home = new Home()));

async function add(form: string, { endpoint = '127.0.0.1:1', flags = [] as string[], io = {} } = {}) {
  const argv = ['context', 'add', 'prod', `alias e='${bodyOf(form, endpoint)}'`, ...flags];
  const { code, err } = await runCli(argv, undefined, { env: home.env, ...io });
  const isStored = (await runCli(['context', 'show', 'prod'], undefined, { env: home.env })).code === 0;
  expect(isStored).toBe(code === 0);
  const success = WARNING.test(err) ? 'warned' : 'local';
  return { outcome: { 0: success, 1: 'declined', 128: 'refused' }[code], err };
}

it.each(wrapperForms.filter(({ outcome }) => outcome !== 'followed'))(
  'in a script, the alias $form is $outcome',
  async ({ form, outcome }) => {
    expect(await add(form)).toMatchObject({ outcome, err: expect.not.stringContaining('secret') });
  },
);

it.each(wrapperForms.filter(({ outcome }) => outcome === 'followed'))(
  "the alias $form selects kubectl's context",
  ({ form }) => {
    const { kubectlExec, hops } = readPastedText(Buffer.from(bodyOf(form, '127.0.0.1:1')), {});
    expect([kubectlExec?.context, hops]).toEqual(['staging', undefined]);
  },
);

it.each([
  ['kubectx a; kubectl --context b exec p -- etcdctl', 'b', false],
  ['(kubectx a); kubectl exec p -- etcdctl', 'a', false],
  ['e() { kubectx a || return; kubectl exec p -- etcdctl "$@"; }', 'a', false],
  ["alias e='kubectl exec p -- etcdctl'; alias s='kubectx a'", undefined, false],
  ['kubectl exec p -- etcdctl; kubectx a', undefined, false],
  ['P=$(kubectl get pods | head -1); kubectl exec $P -- etcdctl', undefined, false],
  ['login; kubectl --context b -n db exec p -- etcdctl', 'b', true],
  ['login; kubectx a; kubectl exec p -- etcdctl', 'a', true],
  ['kubectl exec $(kubectl get pods | grep etcd | cut -f1 | xargs) -- etcdctl', undefined, false],
  ['kubectl exec p -- etcdctl get k | less', undefined, false],
  ['kubectx a; kubens db; kubectl exec p -- etcdctl', 'a', true],
  ['KUBECONFIG=/other kubectx a; kubectl exec p -- etcdctl', undefined, true],
  ['kubectl exec p -- nsenter -t 1 -n etcdctl', undefined, true],
])('the text %s has the context %s of kubectl (with a doubt: %s)', (text, context, hasDoubt) => {
  const { kubectlExec, hops } = readPastedText(Buffer.from(text), {});
  expect([kubectlExec?.context, hops !== undefined]).toEqual([context, hasDoubt]);
});

describe.each([
  [SSH, 'refused'],
  [DOCKER, 'warned'],
])('%s', (form, outcome) => {
  it.each([
    'localhost:1',
    'localhost.localdomain:1',
    '[::1]:1',
    '0.0.0.0:1',
    'unix://etcd.sock',
    'a.invalid:1,127.0.0.2:1',
  ])(`${form} with the endpoint %s is ${outcome}`, async (endpoint) =>
    expect(await add(form, { endpoint })).toMatchObject({ outcome }),
  );

  it(`${form} without an endpoint is ${outcome}`, async () => {
    expect(await add(form.replace('CALL', 'etcdctl --cacert=/ca'))).toMatchObject({ outcome });
  });

  it.each([
    ['names a host', { endpoint: 'etcd.invalid:1' }],
    ['comes with --direct', { flags: ['--direct'] }],
    ['comes with --endpoints', { flags: ['--endpoints=127.0.0.1:2'] }],
  ])(`${form} is stored without a question if it %s`, async (_, options) => {
    expect(await add(form, { ...options, io: { tty: true } })).toMatchObject({ outcome: 'local' });
  });
});

it.each([
  ['Enter', 'declined', { io: { tty: true, stdin: '\n' } }],
  ['y', 'warned', { io: { tty: true, stdin: 'y\n' } }],
  ['--yes', 'warned', { io: { tty: true }, flags: ['--yes'] }],
  ['the terminal of a script', 'warned', { io: { tty: true, isBehindExec: true } }],
])('with %s, the alias of a local container is %s', async (_, outcome, options) => {
  expect(await add(DOCKER, options)).toMatchObject({ outcome });
});

it.each(['--yes', '--fetch-certificates'])('%s does not lift the refusal of an alias with ssh', async (flag) => {
  expect(await add(SSH, { flags: [flag] })).toMatchObject({
    outcome: 'refused',
    err: expect.stringMatching(/runs its command on staging\.invalid.*\n {2}hint: give --endpoints/),
  });
});

it.each([
  ['ssh admin@staging.invalid\nCALL', 'warned'],
  ['ssh admin@staging.invalid\nexport ETCDCTL_ENDPOINTS=ENDPOINT', 'warned'],
  ['kubectl -n db exec -it etcd-0 -- sh\nCALL', 'warned'],
  ['docker exec -it etcd bash\nCALL', 'warned'],
  ['kubectl port-forward etcd-0 2379 & CALL', 'warned'],
  ['su -c "ssh staging.invalid /bin/true"; CALL', 'warned'],
  ['export ETCDCTL_API=3; CALL', 'local'],
  ['clear; CALL get k | base64 -d; ssh staging.invalid', 'local'],
])('with its earlier commands, the alias %j is %s', async (form, outcome) => {
  expect(await add(form)).toMatchObject({ outcome });
});

it.each([
  'kubens staging | tail -1',
  'echo staging | xargs kubens',
  '(kubens staging)',
  'OLD=$(kubens staging)',
  'cat switch.txt | sh',
  'cp staging.conf .kube/config',
])('%s before kubectl exec is a doubt', (command) => {
  const { hops } = readPastedText(Buffer.from(`${command}; kubectl exec p -- etcdctl`), {});
  expect(hops).toMatchObject([{ kind: 'selector' }]);
});

it.each([[[]], [['--endpoints=etcd.invalid:2']]])(
  'a command before kubectl exec is a doubt even if the endpoint names a host (flags: %j)',
  async (flags) => {
    const form = 'kubens staging && kubectl exec etcd-0 -- CALL';
    const { outcome, err } = await add(form, { endpoint: 'etcd.invalid:1', flags });
    expect(outcome).toBe('warned');
    expect(err).toContain('hint: to say which etcd you mean, give --kube-pod=');
  },
);

it('a command before etcdctl is no doubt if the endpoint names a host, and kubectl is not used', async () => {
  expect(await add('ssh jump.invalid\nCALL', { endpoint: 'etcd.invalid:1' })).toMatchObject({ outcome: 'local' });
});

it('context add refuses an invalid ETCDCTL_INSECURE_TRANSPORT instead of storing false', async () => {
  const env = { ...home.env, ETCDCTL_INSECURE_TRANSPORT: 'yes' };
  const err = 'Error: ETCDCTL_INSECURE_TRANSPORT has an invalid value\n';
  expect(await runCli(['context', 'add', 'prod', '--endpoints=a:1'], undefined, { env })).toMatchObject({
    code: 1,
    err,
  });
});

it('a wrapper counts also if only a later command of the text has it', async () => {
  const text = 'ssh localhost etcdctl --endpoints=127.0.0.1:1; ssh staging.invalid CALL';
  expect(await add(text)).toMatchObject({ outcome: 'refused' });
});

it.each([
  ['M1', [], true],
  ['m1.prod.example', [], true],
  ['m1.staging.example', ['192.0.2.10'], false],
  ['staging', [], false],
  ['etcd.example', ['192.0.2.10', '127.0.1.1'], true],
])('on m1.prod.example, the host %s with the addresses %j is this machine: %s', async (host, addresses, expected) => {
  expect(await isThisMachine(host, async () => addresses, 'm1.prod.example')).toBe(expected);
});
