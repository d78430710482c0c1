/** The way back from a job of several transactions, for each command that writes many keys. */
import { expect, it } from 'vitest';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { Cluster, numbered, timedOut } from './cluster.ts';

const stored = { ...numbered('/app/k', 300), '/registry/theirs': 'x' };
const input = { stdin: JSON.stringify({ ...numbered('/app/new', 300), '/shop/a': '1' }) };

const JOBS = [
  'import --prune=/app/ --yes',
  'cp /app/ /copy/ --prefix',
  'mv /app/ /moved/ --prefix',
  'del /app/k* --glob',
  'rollback /app/ --prefix --to-rev=2 --yes',
  'rollback --undo-rev=3-300 --yes',
];

const rollbacksIn = (text: string): string[][] =>
  printedCommands(text).flatMap((command) => (command.includes(' rollback ') ? [printedArguments(command)] : []));

it.each(JOBS)('`%s` names the way back before its first write, and stays within the keys of the job', async (line) => {
  const cluster = new Cluster(stored);
  const { revision } = cluster;
  // Nothing that the command prints after this failure counts.
  cluster.onWrite = (send, number) => (number <= 2 ? send() : Promise.reject(new Error('killed')));
  const { err } = await cluster.run(line, input);
  const [announcement = ''] = /this takes several transactions.*\n(?: {2}.*\n)+/.exec(err) ?? [];
  expect(announcement).toContain(`after revision ${revision}`);
  expect(announcement).toContain("other clients' changes");
  expect(cluster.keys()).not.toEqual(stored);
  cluster.put({ '/registry/theirs': 'later' });
  cluster.onWrite = (send) => send();
  for (const words of rollbacksIn(announcement)) {
    expect(words).toContain('--dry-run');
    expect(await cluster.run([...words.filter((word) => word !== '--dry-run'), '--yes'])).toMatchObject({ code: 0 });
  }
  expect(cluster.keys()).toEqual({ ...stored, '/registry/theirs': 'later' });
});

it.each(JOBS)('after `%s`, the printed commands also revert a write that arrives late', async (line) => {
  const cluster = new Cluster(stored);
  let late = (): Promise<unknown> => Promise.reject(new Error('no write was held back'));
  cluster.onWrite = (send, number) => (number === 2 ? ((late = send), Promise.reject(timedOut())) : send());
  const { code, err } = await cluster.run(line, input);
  expect([code, err]).toEqual([1, expect.stringContaining('one more write may still arrive')]);
  expect(err).not.toContain('to undo');
  await late();
  for (const words of rollbacksIn(err).filter(
    (each) => each.some((word) => word.startsWith('--to-rev=')) && !each.includes('--to-rev=2'),
  ))
    expect(await cluster.run([...words, '--yes'])).toMatchObject({ code: 0 });
  expect(cluster.keys()).toEqual(stored);
});

it('a job of one transaction announces nothing', async () => {
  expect(await new Cluster(stored).run('import', { stdin: '/a: 1\n/b: 2\n' })).toMatchObject({ code: 0, err: '' });
});

it.each([
  ['import --prune=/app/ --yes', ' --resume'],
  ['mv /app/ /moved/ --prefix', ''],
  ['cp /app/ /copy/ --prefix', ' --if-exists=skip'],
])('the undo of a continued `%s` says that it covers only that run', async (line, flag) => {
  const cluster = new Cluster(stored);
  const note = 'the undo covers only this run';
  cluster.onWrite = (send, number) => (number === 2 ? Promise.reject(new Error('killed')) : send());
  expect((await cluster.run(line, input)).code).toBe(1);
  const io = line.startsWith('import') ? input : { tty: true };
  expect(await cluster.run(line + flag, io)).toMatchObject({ code: 0, err: expect.stringContaining(note) });
  expect(await new Cluster(stored).run(line, io)).toMatchObject({ err: expect.not.stringContaining(note) });
});
