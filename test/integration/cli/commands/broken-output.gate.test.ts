/** Output never stops other work. The judge in client/streams/bad-days compares many more cases with Go's etcdctl. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { connect, type Etcd } from '../../../../src/library/index.ts';
import { Background, type Breakage } from '../../../support/processes/background.ts';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';
import { needs } from '../../../support/skipped.ts';
import { subject } from '../../../support/processes/subject.ts';

needs('Linux with Python');

let cluster: OwnCluster;
let etcd: Etcd;
beforeAll(async () => {
  cluster = await OwnCluster.started({ size: 1 });
  etcd = await connect({ endpoints: cluster.endpoints, timeoutMs: 60_000 });
  await etcd.put('a', '1');
});
afterAll(async () => {
  await etcd.close();
  await cluster.end();
});

function start(line: string, breakage?: Breakage): Background {
  const argv = [
    subject('etcdctl'),
    `--endpoints=${cluster.endpoints.join()}`,
    '--command-timeout=60s',
    '--dial-timeout=60s',
    ...line.split(' '),
  ];
  const command = new Background(argv, breakage);
  onTestFinished(() => command.stop());
  return command;
}

/** Linux names the function of the kernel in which a thread waits. Before Linux 5.6, that function is `pipe_wait`. */
function isBlockedInWrite({ child }: Background): boolean {
  const threads = `/proc/${child.pid}/task`;
  return readdirSync(threads).some((id) => /pipe_(write|wait)/.test(readFileSync(`${threads}/${id}/wchan`, 'utf8')));
}

it.each<[string, Breakage, number, RegExp]>([
  ['get a', [1, 'full'], 1, /^Error: write \/dev\/stdout: no space left/],
  ['lease grant 60', [1, 'full'], 1, /^Error: write/],
  ['watch a --rev=1', [1, 'full'], 1, /^Error: write/],
  ['watch a --rev=1', [1, 'closed'], 141, /^$/],
  ['watch a --rev=1 --until=change -- true', [1, 'full'], 0, /^Warning: the output is incomplete/],
  ['cp a b', [1, 'full'], 0, /^Warning: the output is incomplete/],
  ['lock l --debug true', [2, 'full'], 0, /^$/],
  ['lock l --debug true', [2, 'closed'], 0, /^$/],
  ['lock l --debug true', [2, 'pipe'], 0, /^$/],
])('`%s` with the broken output %j exits with %i', async (line, breakage, exitCode, stderr) => {
  const command = start(line, breakage);
  await expect.poll(() => command.ending).not.toBeNull();
  expect([command.ending, command.read('stderr')]).toEqual([exitCode, expect.stringMatching(stderr)]);
});

it.each(['terminal', 'socket'] as const)(
  'with a blocked %s, lock ignores the signals that Go ignores, and releases at SIGTERM',
  async (kind) => {
    const command = start(`lock ${kind} --ttl=600 --debug`, [1, kind]);
    // The response to this request is what lock prints.
    await expect.poll(() => command.read('stderr')).toMatch(/Range[^]*Range/);
    for (const signal of ['SIGUSR2', 'SIGALRM', 'SIGTERM'] as const) command.child.kill(signal);
    await expect.poll(() => command.ending).not.toBeNull();
    expect(await etcd.count({ prefix: `${kind}/` })).toBe(0n);
    expect(command.ending).toBeOneOf([0, 'SIGTERM']);
  },
);

it('SIGTERM ends a command that reads a snapshot while its output is blocked', async () => {
  const saving = start('snapshot save a.db');
  await expect.poll(() => saving.ending).toBe(0);
  const file = `../${basename(saving.directory)}/a.db`;
  const commands = [`get ${file} a`, `ls ${file}`, `verify ${file}`].map((line) =>
    start(`snapshot ${line}`, [1, 'pipe']),
  );
  await expect.poll(() => commands.map(isBlockedInWrite)).toEqual([true, true, true]);
  expect(commands.map(({ ending }) => ending)).toEqual([null, null, null]);
  await expect.poll(() => commands.filter(({ child }) => child.kill('SIGTERM')).length, { interval: 200 }).toBe(0);
});

it('watch receives and keeps its events while nobody reads them', async () => {
  const values = Array.from({ length: 6 }, (_, at) => String(at).padEnd(1_000_000, '.'));
  await etcd.put('w', 'first');
  const command = start('watch w --initial --until=delete --debug', [1, 'pipe']);
  await expect.poll(() => command.read('stderr')).toMatch(/Watch/);
  for (const value of values) await etcd.put('w', value);
  await etcd.delete('w');
  await expect.poll(() => command.read('stderr')).toMatch(/Watch ended/);
  expect([command.ending, command.read('stdout')]).toEqual([null, '']);
  command.touch('trigger');
  const expected = `${['first', ...values].map((value) => `PUT\nw\n${value}\n`).join('')}DELETE\nw\n\n`;
  await expect.poll(() => [command.ending, command.read('stdout') === expected], { interval: 200 }).toEqual([0, true]);
});

it('lock exits with 0 after its terminal has hung up', async () => {
  const command = start('lock hangup --ttl=600', [1, 'hangup']);
  await expect.poll(() => command.read('stdout')).toMatch(/^hangup/);
  command.touch('trigger');
  await expect.poll(() => readlinkSync(`/proc/${command.child.pid}/fd/1`)).toMatch(/deleted/);
  command.child.kill('SIGTERM');
  await expect.poll(() => command.ending).toBe(0);
});

it.each([
  ['simple', /^PUT\nshared\/\d+\nv{700}\n/gm],
  ['fields', /^"Type" : PUT\n(?:"(?!Value)\w+" : .*\n)+"Value" : "v{700}"\n"Lease" : 0\n/gm],
])('the events of watch -w %s stay whole in a pipe that has a second writer', async (format, event) => {
  const first = (await etcd.put('other', '')) + 1n;
  await Promise.all(Array.from({ length: 300 }, (_, at) => etcd.put(`shared/${at}`, 'v'.repeat(700))));
  const command = start(`watch shared/ --prefix --rev=${first} -w ${format} --debug`, [1, 'shared']);
  await expect.poll(() => command.read('stderr')).toMatch(/Watch/);
  command.touch('trigger');
  await expect
    .poll(
      () =>
        command
          .read('stdout')
          .replaceAll('second writer\n', '')
          .match(/v{700}/g)?.length,
    )
    .toBe(300);
  expect(command.read('stdout')).toContain('second writer');
  expect(command.read('stdout').match(event)).toHaveLength(300);
});
