/** integration/cli/contexts/wrappers.test.ts runs the same forms against two clusters. */
import { beforeEach, describe, expect, it } from 'vitest';
import { readPastedText } from '../../../../../src/cli/connection/pasted/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { Home } from '../../../../support/home.ts';
import { bodyOf, wrapperForms } from '../../../../support/wrapper-forms.ts';

const SSH = 'ssh staging.invalid CALL';
const DOCKER = 'docker exec etcd CALL';

let home: Home;
beforeEach(() => void (home = new Home()));

async function add(form: string, { endpoint = '127.0.0.1:1', flags = [] as string[], io = {} } = {}) {
  const argv = ['context', 'add', 'prod', `alias e='${bodyOf(form, endpoint)}'`, ...flags];
  const { code, err } = await runCli(argv, undefined, { env: home.env, ...io });
  const isStored = (await runCli(['context', 'show', 'prod'], undefined, { env: home.env })).code === 0;
  expect(isStored).toBe(code === 0);
  return { outcome: { 0: 'local', 128: 'refused' }[code], err };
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
    const { kubectlExec, otherProgram } = readPastedText(Buffer.from(bodyOf(form, '127.0.0.1:1')), {});
    expect([kubectlExec?.context, otherProgram]).toEqual(['staging', undefined]);
  },
);

it.each([
  ['kubectx a; kubectl --context b exec p -- etcdctl', 'kubectx'],
  ['(kubectx a); kubectl exec p -- etcdctl', 'kubectx'],
  ['e() { kubectx a || return; kubectl exec p -- etcdctl "$@"; }', 'kubectx'],
  ['KUBECONFIG=/other kubectx a; kubectl exec p -- etcdctl', 'kubectx'],
  ['echo staging | xargs kubens; kubectl exec p -- etcdctl', 'xargs'],
  ['OLD=$(kubens staging); kubectl exec p -- etcdctl', 'kubens'],
  ['kubectl exec $(kubectl get pods; kubectx a) -- etcdctl', 'kubectl'],
  ['kubectl exec $(kubectl get pods && kubectx a) -- etcdctl', 'kubectl'],
  ['cp staging.conf .kube/config; kubectl exec p -- etcdctl', 'cp'],
  ['kubectl exec p -- nsenter -t 1 -n etcdctl', 'nsenter'],
  ['kubectl exec p -- kubectl exec q -- etcdctl', 'kubectl'],
  ['sudo -h other etcdctl --cacert=/ca', 'other'],
  ['timeout 60 etcdctl --cacert=/ca', 'timeout'],
  ["alias e='kubectl exec p -- etcdctl'; alias s='kubectx a'", undefined],
  ['kubectl exec p -- etcdctl; kubectx a', undefined],
  ['kubectl exec p -- etcdctl get k | less', undefined],
  ['P=$(kubectl get pods | head -1); kubectl exec $P -- etcdctl', undefined],
  ['kubectl exec $(kubectl -n db get pods | grep etcd | cut -f1 | xargs) -- etcdctl', undefined],
  ['sudo kubectl exec etcd-$(hostname) -- env ETCDCTL_API=3 sh -c "etcdctl get k"', undefined],
  ['etcdctl() { command etcdctl --cacert=/ca "$@"; }', undefined],
])('in the text %s, the first program outside the grammar is %s', (text, expected) => {
  expect(readPastedText(Buffer.from(text), {}).otherProgram).toBe(expected);
});

const FILES = '--key=/dev/null --cert=/dev/null --cacert=/dev/null';

it.each([
  `alias etcdctl="export ETCDCTL_API=3; etcdctl ${FILES} --endpoints=127.0.0.1:1,127.0.0.2:1,127.0.0.3:1"`,
  `alias etcdctl="ETCDCTL_API=3 etcdctl ${FILES} --endpoints=127.0.0.1:1"`,
  `#!/bin/bash\n# Ansible managed\n\netcdctl \\\n  ${FILES.replaceAll('=', ' ')} "$@"\n`,
])('a usual alias or script becomes a context without a question or a warning: %j', async (text) => {
  const { code, err } = await runCli(['context', 'add', 'prod', text], undefined, { env: home.env, tty: true });
  expect([code, err]).toEqual([0, 'To make it the current context: etcdctl context use prod\n']);
});

describe.each([
  [SSH, 'refused'],
  [DOCKER, 'refused'],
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

it.each(['--yes', '--fetch-certificates'])('%s does not lift the refusal of an alias with ssh', async (flag) => {
  expect(await add(SSH, { flags: [flag] })).toMatchObject({
    outcome: 'refused',
    err: expect.stringMatching(/has "ssh" before etcdctl.*\n {2}hint: .*--endpoints.*--kube-pod.*/),
  });
});

it.each([
  ['ssh admin@staging.invalid\nCALL', 'refused'],
  ['ssh admin@staging.invalid\nexport ETCDCTL_ENDPOINTS=ENDPOINT', 'refused'],
  ['kubectl -n db exec -it etcd-0 -- sh\nCALL', 'refused'],
  ['docker exec -it etcd bash\nCALL', 'refused'],
  ['kubectl port-forward etcd-0 2379 & CALL', 'refused'],
  ['su -c "ssh staging.invalid /bin/true"; CALL', 'refused'],
  ['export ETCDCTL_API=3; CALL', 'local'],
  ['CALL get k | base64 -d; ssh staging.invalid', 'local'],
])('with its earlier commands, the alias %j is %s', async (form, outcome) => {
  expect(await add(form)).toMatchObject({ outcome });
});

it.each([
  [[]],
  [['--endpoints=etcd.invalid:2']],
  [['--kube-pod=kube-system/etcd-0']],
  [['--kube-pod=auto']],
  [['--kube-pod=etcd-0', '--kube-context=staging']],
])('a command before kubectl exec is refused even if the endpoint names a host (flags: %j)', async (flags) => {
  const form = 'kubens staging && kubectl exec etcd-0 -- CALL';
  const { outcome, err } = await add(form, { endpoint: 'etcd.invalid:1', flags });
  expect(outcome).toBe('refused');
  expect(err).toContain('hint: to say which etcd you mean, give --kube-pod=');
});

it('a command before etcdctl is accepted if the endpoint names a host, and kubectl is not used', async () => {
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
