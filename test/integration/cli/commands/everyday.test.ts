/** Everyday jobs on real etcd. Go's etcdctl judges their effect, and the printed recipes are run as they are pasted. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ClientError, openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { fakeIo, type FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { run } from '../../../support/processes/run.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { subject } from '../../../support/processes/subject.ts';
import { wordsOf } from '../../../support/words.ts';

const widget = (manager: string, second: number): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Widget',
    metadata: { managedFields: [{ manager, time: `2026-01-01T00:00:0${second}Z`, fieldsV1: { 'f:size': {} } }] },
    size: second,
  });

describeNewestEtcd('everyday jobs', (release) => {
  let cluster: EtcdCluster;
  beforeAll(async () => void (cluster = await startCluster({ release })));
  afterAll(() => cluster.stop());

  const endpoints = () => `--endpoints=${cluster.endpoints.join()}`;
  const ours = (words: string | string[], options: Parameters<typeof runCli>[2] = {}, open = openClient) =>
    runCli([endpoints(), ...(Array.isArray(words) ? words : words.split(' '))], open, options);
  const onTerminal = (words: string | string[], options: FakeIoOptions = {}) => ours(words, { tty: true, ...options });
  const go = async (...words: string[]) =>
    (await run({ argv: [release.etcdctl, endpoints(), ...words] })).stdout.toString();
  const paste = (script: string) =>
    runPrinted(script, { env: { ETCDCTL_ENDPOINTS: cluster.endpoints.join() }, cwd: cluster.directory });
  const leaseOf = async (key: string) => /"Lease" : (\d+)/.exec(await go('get', key, '-w', 'fields'))![1]!;

  it('put --ttl gives the key a lease with that TTL, and tables on a terminal show the time left', async () => {
    expect(await ours('put /ttl/a v --ttl=10m')).toMatchObject({ code: 0, out: 'OK\n', err: '' });
    const lease = BigInt(await leaseOf('/ttl/a')).toString(16);
    expect(await go('lease', 'timetolive', lease, '--keys')).toMatch(/granted with TTL\(600s\).*\[\/ttl\/a\]/);
    for (const line of ['get /ttl/ --prefix -w table', 'get /ttl/a --decode -w table', 'lease list -w table']) {
      expect((await onTerminal(line, { columns: 120 })).out).toMatch(new RegExp(`TTL[^]*${lease} +│ +[56]\\d\\ds `));
      expect((await ours(line)).out).not.toContain('TTL');
    }
  });

  it('the times left take at most 100 requests', async () => {
    for (let at = 0; at < 105; at++) await ours(`put /many/${at} v --ttl=600`);
    let requests = 0;
    const counting: typeof openClient = async (config) => {
      const client = await openClient(config);
      const { leaseTimeToLive } = client.lease;
      client.lease.leaseTimeToLive = (...call) => (requests++, leaseTimeToLive(...call));
      return client;
    };
    const { err } = await ours('get /many/ --prefix -w table', { tty: true }, counting);
    expect([requests, err]).toEqual([100, 'the time left is shown for the first 100 of 105 leases\n']);
  });

  it('a refused put --ttl leaves no lease', async () => {
    const leases = async () => (await go('lease', 'list')).split('\n').toSorted();
    const before = await leases();
    expect(await ours('put /ttl/missing --ignore-value --ttl=600')).toMatchObject({ code: 1 });
    expect(await leases()).toEqual(before);
  });

  it('a put --ttl whose response is lost keeps its lease, so that the key is not deleted', async () => {
    const losing: typeof openClient = async (config) => {
      const client = await openClient(config);
      const { put } = client.kv;
      client.kv.put = (...call) =>
        put(...call).then(() => Promise.reject(new ClientError('rpc', 'context deadline exceeded', { code: 4 })));
      return client;
    };
    const { code, err } = await ours('put /ttl/lost v --ttl=600', {}, losing);
    expect([code, err]).toEqual([1, expect.stringContaining('with the key if the put was applied')]);
    expect(await go('get', '/ttl/lost', '--print-value-only')).toBe('v\n');
  });

  it.each(['--ttl=0', '--ttl=5 --lease=1', '--ttl=5 --ignore-lease'])('put refuses %s', async (flags) => {
    expect(await ours(`put /ttl/refused v ${flags}`)).toMatchObject({
      code: 128,
      err: expect.stringContaining('--ttl'),
    });
  });

  it.each(['lease timetolive ID', 'put /ttl/b v --lease=ID'])(
    '%s names the hexadecimal form of a decimal ID',
    async (line) => {
      const lease = 7587869163437391108n;
      const { code, err } = await ours(line.replace('ID', `${lease}`));
      expect([code, err]).toEqual([128, expect.stringContaining(`write it as ${lease.toString(16)}\n`)]);
    },
  );

  it.each([
    ['--no-wait', 'Error: another client holds the lock job\n'],
    [
      '--timeout=200ms',
      'waiting for the lock job, which another client holds\nError: another client still holds the lock job after 200ms\n',
    ],
  ])("lock %s gives up while Go's etcdctl holds the lock, and leaves the queue", async (flag, err) => {
    const holder = spawn(release.etcdctl, [endpoints(), 'lock', 'job']);
    onTestFinished(async () => void (holder.kill('SIGINT'), await once(holder, 'exit')));
    const held = String((await once(holder.stdout, 'data'))[0]).split('\n')[0];
    expect(await onTerminal(`lock job ${flag} -- true`, { env: { NO_COLOR: '1' } })).toMatchObject({
      code: 75,
      err: `${err}  the key in the way is ${held}, with the lease ${held?.slice(4).padStart(16, '0')}\n`,
    });
    expect((await go('get', 'job/', '--prefix', '--keys-only')).trim()).toBe(held);
  });

  it("the limit of lock does not end its command, and Go's etcdctl waits for that command", async () => {
    const events: string[] = [];
    let other: Promise<unknown> | undefined;
    const runChild = async () => {
      other = go('lock', 'long', 'true').then(() => events.push('go'));
      await expect
        .poll(async () => (await go('get', 'long/', '--prefix', '--keys-only')).match(/long/g))
        .toHaveLength(2);
      events.push('ours');
      return { code: 0 };
    };
    expect(await ours('lock long --timeout=1ms -- job', { io: fakeIo({ runChild }) })).toMatchObject({
      code: 0,
      err: '',
    });
    await other;
    expect(events).toEqual(['ours', 'go']);
  });

  /** Runs a word that is no command, and returns the lines of its hints with the placeholders filled in. */
  async function recipe(word: string, values: Record<string, string>): Promise<string[]> {
    const { code, err } = await ours([word, 'a']);
    expect(code).toBe(1);
    const filled = err.replaceAll(/\b[A-Z]{3,}\b/g, (name) => values[name] ?? name);
    return filled
      .trimEnd()
      .split('\n')
      .slice(1)
      .map((line) => line.replace(/^ *(hint: .*?(: |:$))?/, ''));
  }

  it('the recipe for grep finds a key by its value', async () => {
    await go('put', '/grep/a', 'a needle');
    const [line] = await recipe('grep', { PREFIX: '/grep/', TEXT: 'needle' });
    expect((await paste(line!)).out).toContain('/grep/a');
  });

  it('the recipe for diff compares two clusters', async () => {
    const other = await startCluster({ release });
    onTestFinished(() => other.stop());
    const compare = async (second: EtcdCluster) => paste((await recipe('diff', { URLS: second.endpoints[0]! }))[0]!);
    await go('put', '/only/here', '1');
    expect(await compare(cluster)).toMatchObject({ code: 1, err: expect.stringContaining('the same cluster') });
    expect(await compare(other)).toMatchObject({ code: 1, out: expect.stringContaining('- /only/here\n') });
  });

  it('snapshot diff with one file, and a snapshot as a prefix, print the command that does the job', async () => {
    const file = join(cluster.directory, 'backup.db');
    await go('put', '/saved/a', '1');
    await go('snapshot', 'save', file);
    await go('put', '/after/backup', '1');
    const [compare] = printedCommands((await ours(['snapshot', 'diff', file])).err);
    expect((await paste(compare!)).out).toBe('+ /after/backup\n');
    for (const command of ['top', 'du', 'ls']) {
      const [read] = printedCommands((await ours([command, file])).err);
      expect(await paste(read!)).toMatchObject({ code: 0, out: expect.stringContaining('/') });
    }
  });

  it('history --since says that etcd has no times, and its hint lists revisions', async () => {
    await go('put', '/since/a', '1');
    const { code, err } = await ours('history /since/a --since=1h');
    expect([code, err]).toEqual([1, expect.stringContaining('use --rev=N, or --limit=N')]);
    expect((await paste(printedCommands(err)[0]!.replace('PREFIX', '/since/'))).out).toMatch(
      /^revision \d+: PUT \/since\/a/,
    );
  });

  it.each(['get', 'del', 'ls', 'du', 'top', 'history'])(
    '%s names --glob on a terminal if a * matches nothing',
    async (command) => {
      await go('put', '/star/a', '1');
      const [list] = printedCommands((await onTerminal([command, '/star/*'])).err.replaceAll('\r', '\n'));
      expect((await paste(list!)).out).toMatch(/^\/star\/a$/m);
      expect(await go('get', '/star/a', '--print-value-only')).toBe('1\n');
      expect((await ours([command, '/star/*'])).err).not.toContain('wildcard');
    },
  );

  it('get names --decode on a terminal if it prints a Kubernetes object in protobuf', async () => {
    await cluster.gateway.call('kv/put', { key: btoa('/object'), value: btoa('k8s\0rest') });
    expect((await onTerminal('get /object')).err).toBe('hint: add --decode to read Kubernetes objects as YAML\n');
    expect((await onTerminal('get /object --keys-only')).err + (await ours('get /object')).err).toBe('');
  });

  it.each(['ls', 'get / --prefix', 'top', 'export', 'history / --prefix'])(
    '%s tells a user with one prefix which prefix to give',
    async (line) => {
      const secured = await startCluster({ release, auth: true });
      onTestFinished(() => secured.stop());
      const { code, err } = await runCli(
        [...wordsOf(line), `--endpoints=${secured.endpoints[0]}`, '--user=alice:alicepw'],
        openClient,
      );
      expect([code, err]).toEqual([1, expect.stringContaining('that this user may read: the prefix app/\n')]);
    },
  );

  it('a user who is known by a client certificate is told which prefix to give', async () => {
    const secured = await startCluster({ release, auth: true, transport: 'mtls' });
    onTestFinished(() => secured.stop());
    const { caFile, limitedClient } = secured.credentials!;
    const flags = [`--cacert=${caFile}`, `--cert=${limitedClient.cert}`, `--key=${limitedClient.key}`];
    flags.push(`--endpoints=https://${secured.endpoints[0]}`);
    const { code, err } = await runCli(['ls', ...flags], openClient);
    expect([code, err]).toEqual([1, expect.stringContaining('that this user may read: the prefix app/\n')]);
    const screen = new Screen([subject('etcdctl'), 'browse', ...flags], { ETCDCTL_DIAL_TIMEOUT: '20s' });
    onTestFinished(() => screen.close());
    await screen.shows('> app/');
  });

  it('history gives the field manager in JSON and YAML, and with --managers in a pipe', async () => {
    await go('put', '/widgets/w', widget('controller', 1));
    await go('put', '/widgets/w', widget('kubectl-edit', 2));
    const { Events } = JSON.parse((await ours('history /widgets/w --keys-only -w json')).out);
    expect(Events).toEqual(
      ['kubectl-edit', 'controller'].map((manager) => ({
        manager,
        kv: expect.not.objectContaining({ value: expect.anything() }),
      })),
    );
    for (const flags of ['-w yaml', '-w yaml --keys-only', '-w json --decode'])
      expect((await ours(`history /widgets/w ${flags}`)).out).toMatch(/^(- |  |.*"\S*,")manager"?: ?"?kubectl-edit/m);
    expect((await ours('history /widgets/w --keys-only --managers')).out).toContain('(version 2) by kubectl-edit\n');
    expect((await ours('history /widgets/w --keys-only --managers -w table')).out).toMatch(/MANAGER[^]*kubectl-edit/);
    expect((await ours('history /widgets/w --keys-only')).out).not.toContain('kubectl-edit');
  });

  it.each(['manager,prefix', 'manager,kind,namespace,key'])('top --group-by=%s fits 80 columns', async (groups) => {
    await go('put', '/registry/example.test/widgets/a-long-namespace/w', widget('kube-controller-manager', 1));
    const lines = (await onTerminal(`top /registry/ --group-by=${groups}`)).out.split('\n');
    expect(lines[1]).toMatch(/kube.*…/);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });
});
