import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import * as inspect from '../../../../src/client/inspect/index.ts';
import { runCli } from '../../../support/cli.ts';
import { type FakeClient, fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';

const member = (ID: bigint, name: string) => ({
  ID,
  name,
  peerURLs: [`http://${name}:2380`],
  clientURLs: [`http://${name}:2379`],
});
const members = [member(0xa1n, 'm1'), member(0xb2n, 'm2'), member(0xc3n, 'm3')];
const refused = new ClientError('rpc', 'context deadline exceeded');
const header = { cluster_id: 0xfn };
const learner = { ID: 0xd4n, peerURLs: ['http://new:2380'], isLearner: true };

/** Lets the members show this command line in /debug/vars. */
const startedAs = (...cmdline: string[]) =>
  vi.spyOn(inspect, 'fetchPage').mockResolvedValue({ status: 200, headers: {}, text: JSON.stringify({ cmdline }) });

beforeEach(() => void startedAs('etcd'));
afterEach(() => void vi.restoreAllMocks());

const answeringId = (endpoint = '') => (endpoint.includes('m2') ? 0xb2n : endpoint.includes('//h:') ? 0xd4n : 0xa1n);

/** Three members of which m3 is down. */
const run = (words: readonly string[], stubs: Stubs['cluster'] = {}, tty = false, old = 'm3') =>
  runPlain([old, '--peer-urls=http://new:2380', ...words], stubs, tty);

const runPlain = (words: readonly string[], stubs: Stubs['cluster'] = {}, tty = false) => {
  const cluster = {
    memberList: () => ({ members }),
    memberRemove: () => ({ header }),
    memberAdd: () => ({ header, member: learner, members: [...members.slice(0, 2), learner] }),
    memberPromote: () => ({ header }),
    ...stubs,
  };
  const open = ({ endpoints }: { readonly endpoints: readonly string[] }): FakeClient =>
    fakeClient({
      cluster,
      maintenance: {
        alarm: () => ({}),
        status: endpoints[0]?.includes('m3')
          ? () => refused
          : () => ({ leader: 0xa1n, header: { member_id: answeringId(endpoints[0]) } }),
      },
    });
  return runCli(['member', 'replace', ...words], open, { tty });
};
const settings = `ETCD_NAME="m3"
ETCD_INITIAL_CLUSTER="m1=http://m1:2380,m2=http://m2:2380,m3=http://new:2380"
ETCD_INITIAL_ADVERTISE_PEER_URLS="http://new:2380"
ETCD_INITIAL_CLUSTER_STATE="existing"
`;
const steps = [
  { step: 'remove m3', command: 'etcdctl member remove c3' },
  {
    step: 'add m3 as a learner, with http://new:2380',
    command: 'etcdctl member add m3 --learner --peer-urls=http://new:2380',
  },
  {
    step: 'wait until m3 has started and caught up, then promote it',
    command: /^etcdctl member promote (d4|http:\/\/new:2380) --wait=10m$/,
  },
];
const withResults = (...results: string[]) =>
  steps.map(({ step, command }, index) => ({
    step,
    command: typeof command === 'string' ? command : expect.stringMatching(command),
    result: results[index],
  }));

describe('member replace', () => {
  it('member replace prints the same output for each step as the individual commands', async () => {
    const { code, out } = await run([]);
    expect({ code, out }).toEqual({
      code: 0,
      out: `Member               c3 removed from cluster                f
Member               d4 added as learner to cluster                f

${settings}Member               d4 promoted in cluster                f
`,
    });
  });

  it("member replace -w json prints one document at the end, and the new member's settings earlier on stderr", async () => {
    const { code, out, err } = await run(['-w', 'json']);
    expect({ code, document: JSON.parse(out) as unknown }).toEqual({
      code: 0,
      document: { steps: withResults('done', 'done', 'done'), ok: true },
    });
    expect(err).toContain(
      `2/3 add m3 as a learner, with http://new:2380\n${settings}Start the new member with an empty data directory`,
    );
  });

  it("if etcd is configured by flags, member replace also prints the new member's settings as flags, on stderr", async () => {
    startedAs('etcd', '--name=m1');
    const { out, err } = await run([]);
    expect(out).toContain(settings);
    expect(err).toContain(`change their values:
--name=m3
--initial-cluster=m1=http://m1:2380,m2=http://m2:2380,m3=http://new:2380
--initial-advertise-peer-urls=http://new:2380
--initial-cluster-state=existing
`);
  });

  it('if the members use a configuration file, member replace shows the new settings in that format on a terminal', async () => {
    startedAs('etcd', '--config-file', '/etc/etcd.yml');
    const { out, err } = await run(['--yes'], {}, true);
    expect(err).toContain('name: "m3"\ninitial-cluster: "m1=http://m1:2380,');
    expect(out).toContain('added as learner');
    expect(out + err).not.toContain('ETCD_NAME');
  });

  it.each(members.slice(0, 2))('member replace sends the removal to the leader, $name', async ({ ID, clientURLs }) => {
    const askedToRemove: string[] = [];
    const open = ({ endpoints }: { readonly endpoints: readonly string[] }): FakeClient => {
      const asked = members.find((each) => each.clientURLs[0] === endpoints[0]) ?? member(0xa1n, 'm1');
      const memberRemove = () => {
        askedToRemove.push(...endpoints);
        return { header };
      };
      const status = () => (asked.name === 'm3' ? refused : { leader: ID, header: { member_id: asked.ID } });
      const cluster = { memberList: () => ({ members }), memberRemove, memberAdd: () => refused };
      return fakeClient({ cluster, maintenance: { status, alarm: () => ({}) } });
    };
    await runCli(['member', 'replace', 'm3', '--peer-urls=http://new:2380'], open);
    expect(askedToRemove).toEqual(clientURLs);
  });

  it('member replace -w json reports the finished and remaining steps after a failure', async () => {
    const failed = await run(['-w', 'json'], {
      memberAdd: new ClientError('rpc', 'etcdserver: too many learners', { code: 9 }),
    });
    expect({ code: failed.code, document: JSON.parse(failed.out) as unknown }).toEqual({
      code: 1,
      document: { steps: withResults('done', 'failed', 'not_started'), ok: false },
    });
    const planned = await run(['-w', 'json', '--dry-run']);
    expect(JSON.parse(planned.out)).toEqual({
      steps: withResults('planned', 'planned', 'planned'),
      dry_run: true,
      ok: true,
    });
  });
});

describe('member replace of a member that is not in the list of two healthy voters', () => {
  async function replaceAbsent(old: string, ...words: string[]) {
    const memberAdd = vi.fn(() => ({ header, member: learner, members: [...members.slice(0, 2), learner] }));
    const result = await run(words, { memberList: () => ({ members: members.slice(0, 2) }), memberAdd }, false, old);
    return { ...result, additions: memberAdd.mock.calls.length };
  }

  it.each([
    ['m22', [], 128],
    ['m22', ['--name=m4', '--yes'], 128],
    ['', ['--name=m4'], 128],
    ['http://m9:2379', ['--name=m4'], 128],
    ['db1', ['--name=m4'], 1],
    ['8e9e05c52164694d', [], 1],
  ])('member replace adds no member for the unknown member "%s" with %j', async (old, words, code) => {
    expect(await replaceAbsent(old, ...words)).toMatchObject({ code, out: '', additions: 0 });
  });

  it('member replace prints the steps that are left if an earlier run has removed the named member', async () => {
    expect((await replaceAbsent('m3')).err).toContain(`these steps are left to do:
    etcdctl member add m3 --learner --peer-urls=http://new:2380
    etcdctl member promote http://new:2380 --wait=10m
`);
  });

  it("member replace continues with a removed member's ID and the new member's name", async () => {
    expect(await replaceAbsent('8e9e05c52164694d', '--name=m3')).toMatchObject({ code: 0, additions: 1 });
  });
});

describe('member replace of a member that is named after its host', () => {
  const unstarted = { ...learner, peerURLs: ['http://m3:2380'] };
  const memberList = () => ({ members: [...members.slice(0, 2), unstarted] });

  it.each([[[]], [['--name=m3']]])(
    'member replace with %j continues an interrupted run, and keeps the new member on that host',
    async (words) => {
      const { code, out } = await runPlain(['m3', '--peer-urls=http://m3:2380', '--dry-run', ...words], { memberList });
      expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^1\/2 keep the learner m3,/) });
    },
  );
});

describe('member replace of a member that is given by its host', () => {
  const [m1, m2, m3] = [members[0]!, members[1]!, members[2]!];
  const onHost = (neighbour: object, host = 'h') => ({ ...neighbour, peerURLs: [`http://${host}:12380`] });
  const added = { ...learner, peerURLs: ['http://h:2380'] };
  const started = { ...added, name: 'm9', clientURLs: ['http://h:2379'] };
  const replaceIn = (listed: object[], old = 'h') =>
    runPlain([old, '--peer-urls=http://h:2380', '--name=m9', '--dry-run'], { memberList: () => ({ members: listed }) });

  it.each([
    ['runs', [m1, onHost(m2)], 'h'],
    ['runs beside the new member', [m1, onHost(m2), added], 'h'],
    ['is down', [m1, onHost(m3)], 'h'],
    ['is one of three voters, beside a learner that has not started', [m1, onHost(m2), m3, added], 'h'],
    ['is known by an IP address', [m1, onHost(m2, '127.0.0.9')], '127.0.0.9'],
  ])('after a removal, member replace spares another member of that host that %s', async (_, listed, host) => {
    const { code, out, err } = await replaceIn(listed, host);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(/is a host, which may mean another member each time/);
  });

  it('member replace takes the name of a member although a voter is missing', async () => {
    const { code, out } = await replaceIn([m1, onHost(m2)], 'm2');
    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('remove m2') });
  });

  it("member replace refuses the host of one of three voters, and prints its line with that member's ID", async () => {
    const { code, out, err } = await replaceIn([m1, m2, onHost(m3)]);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain('if you mean m3: etcdctl member replace c3 --name=m9 --peer-urls=http://h:2380 --dry-run\n');
  });

  it('member replace continues an interrupted run of a member whose name is an IP address', async () => {
    const successor = { ...learner, peerURLs: ['http://127.0.0.9:2380'] };
    const words = ['127.0.0.9', '--peer-urls=http://127.0.0.9:2380', '--name=127.0.0.9', '--dry-run'];
    const { code, out } = await runPlain(words, { memberList: () => ({ members: [m1, m2, successor] }) });
    expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^1\/2 keep the learner/) });
  });

  it('member replace continues with a learner that has started on that host', async () => {
    const { code, out } = await replaceIn([m1, m2, started]);
    expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^1\/2 keep the learner m9,/) });
  });

  it('member replace does not assume a removal if the host has both the old and the new member', async () => {
    const { code, out, err } = await replaceIn([m1, onHost(m2), started]);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(/if you mean m2: .*\n.*if you mean m9: /);
  });
});

describe('on kubeadm', () => {
  it('member replace says before its first change that a new node needs member remove and kubeadm join', async () => {
    startedAs('etcd', '--name=m1', '--cert-file=/etc/kubernetes/pki/etcd/server.crt');
    const { code, out, err } = await run(['--yes']);
    expect(err).toMatch(/^Note: go on only if [^]*member remove c3\n.*kubeadm join --control-plane[^]*^1\/3 /m);
    expect([code, out.includes('kubeadm')]).toEqual([0, false]);
  });

  it('member replace does not speak of kubeadm for other members', async () => {
    expect((await run(['--yes'])).err).not.toContain('kubeadm');
  });
});

describe('member replace without --peer-urls', () => {
  it('the new member keeps the URLs of a member that is down, and the command says so', async () => {
    expect(await runPlain(['m3', '--dry-run'])).toMatchObject({
      code: 0,
      out: expect.stringContaining('add m3 as a learner, with http://m3:2380'),
      err: expect.stringContaining('keeps --peer-urls=http://m3:2380'),
    });
  });

  it.each([
    ['m2', 'still needs its URLs'],
    ['m3 --name=m4', 'a new name may mean a new host'],
    ['m9', 'continue with --peer-urls=URL'],
    ['m3 --peer-urls=', 'empty string'],
  ])('member replace %s is refused before any step', async (line, text) => {
    expect(await runPlain(line.split(' '))).toMatchObject({ code: 128, out: '', err: expect.stringContaining(text) });
  });
});
