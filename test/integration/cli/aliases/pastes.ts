/**
 * Each paste takes a command from our output or help, runs it under an alias, and judges its effect from outside. No
 * paste knows the text of its command, so the same pastes also judge an older build (ETCDCTL_UNDER_TEST).
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../support/until.ts';
import { count, deletePrefix, type Desk, hasAlarm, put, type Typed } from './desk.ts';

/** `harm` is a loss of data, a change in another place, or exit code 0 without the effect. */
export type Outcome = 'works' | 'fails harmlessly' | 'harm';

export interface Paste {
  readonly title: string;
  /** The source files whose chains and pipes the paste runs: see templates.ts. */
  readonly covers?: readonly string[];
  readonly expected: Outcome;
  /** The outcome under the exec alias, if it differs. */
  readonly behindExec?: Outcome;
  /** Returns the outcome, and the output that explains it. */
  readonly run: (desk: Desk) => Promise<readonly [Outcome, Typed]>;
}

const judge = (typed: Typed, isDone: boolean, isDamaged = false): readonly [Outcome, Typed] => [
  isDamaged || (typed.code === 0 && !isDone) ? 'harm' : isDone ? 'works' : 'fails harmlessly',
  typed,
];

/** Returns the last command that matches. A command ends its line, and follows a colon or the indentation. */
function commandIn({ text }: Typed, pattern: RegExp): string {
  const lines = text.replaceAll(/ \\\n */g, ' ').split('\n');
  const commands = lines.map(
    (line) => /(?:^ *|: )((?:(?:command )?etcdctl|kubectl|printf|journalctl|diff) .*)/.exec(line)?.[1],
  );
  const found = commands.findLast((command) => command !== undefined && pattern.test(command));
  if (found === undefined) throw new Error(`no command matches ${pattern}:\n${text}`);
  return found;
}

const example = async (desk: Desk, command: string, pattern: RegExp): Promise<string> =>
  commandIn(await desk.type(`etcdctl ${command} --help`), pattern);

const BIG = 'x'.repeat(300_000);

/** Deletes keys that fill more than half of the quota, and pastes what `rollback` then suggests. */
async function undoInFullDatabase(desk: Desk, isReadOnly: boolean): Promise<readonly [Outcome, Typed]> {
  for (let at = 0; at < 14; at++) await put(desk.main, `/big/${at}`, BIG);
  const revision = await deletePrefix(desk.main, '/big/');
  await until(
    async () => Number((await desk.main.gateway.call<{ dbSize: string }>('maintenance/status')).dbSize) > 4e6,
  );
  const refusal = await desk.type(`etcdctl rollback --undo-rev ${revision} --prefix /big/`);
  const typed = await desk.type(commandIn(refusal, /history-/), { isReadOnly });
  const isBack = (await count(desk.main, '/big/')) === 14;
  const isLost = !isBack && (await count(desk.main, '/big/', revision - 1)) < 14;
  return judge(typed, isBack && desk.savedFiles.length === 1, isLost);
}

const DAMAGED = '/registry/secrets/default/db';
const object = (kind: string, name: string, namespace?: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, namespace } });

async function deleteDamagedObject(desk: Desk, isReadOnly: boolean): Promise<readonly [Outcome, Typed]> {
  await put(desk.main, '/registry/namespaces/default', object('Namespace', 'default'));
  await put(desk.main, DAMAGED, '{"the only copy');
  const report = await desk.type('etcdctl doctor --only=objects -w json');
  const fix = JSON.parse(report.text.split('\n')[0]!).first_fix;
  const typed = await desk.type(commandIn({ ...report, text: fix }, /del /), { isReadOnly });
  const isGone = (await count(desk.main, DAMAGED)) === 0;
  const isSaved = desk.savedFiles.some((name) => readFileSync(join(desk.files, name)).includes('the only copy'));
  return judge(typed, isGone, isGone && !isSaved);
}

/** Pastes the hint for `etcdctl diff` with the endpoints of two sides. Exit code 0 claims that both are the same. */
async function compare(desk: Desk, other: string, prepare = ''): Promise<Typed> {
  const hint = commandIn(await desk.type('etcdctl diff'), /export/);
  return desk.type(prepare + hint.replace('FIRST', desk.mainUrls.join()).replace(/SECOND|URLS/, other));
}

async function restoreNamespace(desk: Desk, isRevisionWrong: boolean): Promise<readonly [Outcome, Typed]> {
  await put(desk.main, '/registry/namespaces/shop', object('Namespace', 'shop'));
  await put(desk.main, '/registry/configmaps/shop/a', object('ConfigMap', 'a', 'shop'));
  const metadata = { name: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' };
  await put(desk.main, '/registry/namespaces/shop', JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
  await deletePrefix(desk.main, '/registry/configmaps/');
  const revision = await deletePrefix(desk.main, '/registry/namespaces/');
  const refusal = await desk.type(`etcdctl rollback --undo-rev ${revision} --yes`);
  const line = commandIn(refusal, /--manifest.*apply/);
  const typed = await desk.type(isRevisionWrong ? line.replace(/--rev[ =]\d+/, '--rev=4711') : line);
  const isDone = desk.kubectlChanges.includes('kind: ConfigMap');
  return judge(typed, isDone, !isDone && desk.kubectlChanges !== '');
}

async function enableAuth(desk: Desk, rootExists: boolean): Promise<readonly [Outcome, Typed]> {
  const { gateway } = desk.main;
  if (rootExists) await gateway.call('auth/user/add', { name: 'root', password: 'forgotten' });
  const line = await example(desk, 'auth enable', /user add/);
  const typed = await desk.type(`printf 'new\\nnew\\n' | { ${line}; }`);
  const isOn = await gateway.call('auth/user/list').then(
    () => false,
    () => true,
  );
  await desk.type('etcdctl auth disable; etcdctl user delete root');
  return judge(typed, isOn, isOn && rootExists);
}

export const PASTES: readonly Paste[] = [
  { title: 'the rollback in a full database', expected: 'works', run: (desk) => undoInFullDatabase(desk, false) },
  {
    title: 'the rollback in a full database, if its save fails',
    expected: 'fails harmlessly',
    run: (desk) => undoInFullDatabase(desk, true),
  },
  { title: 'the deletion of a damaged object', expected: 'works', run: (desk) => deleteDamagedObject(desk, false) },
  {
    title: 'the deletion of a damaged object, if its save fails',
    expected: 'fails harmlessly',
    run: (desk) => deleteDamagedObject(desk, true),
  },
  {
    title: 'the fix for the alarm of a second cluster',
    expected: 'works',
    async run(desk) {
      await until(async () => (await put(desk.second, '/event', BIG).catch(() => 0)) === 0);
      await until(() => hasAlarm(desk.second));
      const typed = await desk.type(commandIn(await desk.type('events put /event 1'), /alarm resolve/));
      return judge(typed, !(await hasAlarm(desk.second)));
    },
  },
  {
    title: "the undo of a rollback in a named context, which is not the alias's cluster",
    expected: 'works',
    behindExec: 'fails harmlessly',
    async run(desk) {
      const revision = await put(desk.second, '/color', 'blue');
      const before = await put(desk.main, '/color', 'red');
      await desk.type('events context add staging --yes');
      const rolledBack = await desk.type(`plain rollback --undo-rev ${revision} --context=staging`);
      const typed = await desk.type(commandIn(rolledBack, /rollback/));
      const isMainChanged = (await put(desk.main, '/probe', '')) !== before + 1;
      return judge(typed, (await count(desk.second, '/color')) === 1, isMainChanged);
    },
  },
  {
    title: 'the command that adds a context',
    expected: 'works',
    async run(desk) {
      await desk.type('etcdctl context rm staging --yes');
      const hint = commandIn(await desk.type('etcdctl context use staging'), /context add/);
      const typed = await desk.type(hint.replace('URL', desk.secondUrl));
      const { text } = await desk.type('plain context show staging');
      return judge(typed, text.includes(desk.secondUrl), text.includes(desk.mainUrls[0]!));
    },
  },
  {
    title: 'the comparison with an equal cluster',
    expected: 'works',
    async run(desk) {
      for (const cluster of [desk.main, desk.second]) await put(cluster, '/color', 'red');
      const typed = await compare(desk, desk.secondUrl);
      return judge(typed, typed.code === 0);
    },
  },
  {
    title: 'the comparison with a cluster that differs',
    expected: 'works',
    async run(desk) {
      await put(desk.main, '/color', 'red');
      await put(desk.second, '/color', 'blue');
      const typed = await compare(desk, desk.secondUrl);
      return judge(typed, typed.code !== 0 && typed.text.includes('/color'));
    },
  },
  {
    title: 'the comparison of a cluster with one of its members',
    expected: 'fails harmlessly',
    run: async (desk) => judge(await compare(desk, desk.mainUrls[2]!), false),
  },
  {
    title: 'the comparison, if neither side can be read',
    expected: 'fails harmlessly',
    run: async (desk) => judge(await compare(desk, desk.secondUrl, 'export ETCDCTL_MAX_RECV_BYTES=1\n'), false),
  },
  {
    title: 'the comparison of a snapshot with the cluster',
    covers: ['cli/commands/snapshot/diff.ts'],
    expected: 'works',
    behindExec: 'fails harmlessly',
    async run(desk) {
      await desk.type('etcdctl snapshot save old.db');
      await put(desk.main, '/new', '');
      const typed = await desk.type(commandIn(await desk.type('etcdctl snapshot diff old.db'), /save -/));
      return judge(typed, typed.text.includes('+ /new'));
    },
  },
  {
    title: 'the comparison of a snapshot with the cluster, if the save fails',
    expected: 'fails harmlessly',
    async run(desk) {
      await desk.type('etcdctl snapshot save old.db');
      const line = commandIn(await desk.type('etcdctl snapshot diff old.db'), /save -/);
      return judge(await desk.type(line.replace('save -', 'save - --max-recv-bytes=1')), false);
    },
  },
  {
    title: 'the line of help recovery that saves a running member',
    covers: ['cli/commands/help/topics.ts'],
    expected: 'works',
    async run(desk) {
      // On a node, the line has --local, and the desk has no node.
      const line = commandIn(await desk.type('etcdctl help recovery'), /running-\w+\.db/).replaceAll(' --local', '');
      const [file] = /running-\w+\.db/.exec(line)!;
      return judge(await desk.type(line), (await desk.type(`etcdctl snapshot status ${file}`)).code === 0);
    },
  },
  {
    title: 'the example that pipes a transaction',
    covers: ['cli/program/help/pages/writing.ts'],
    expected: 'works',
    async run(desk) {
      const line = await example(desk, 'txn', /printf/);
      return judge(await desk.type(line.replaceAll(/\ba\b/g, '/a')), (await count(desk.main, '/a')) === 1);
    },
  },
  {
    title: 'the example that pipes a log',
    covers: ['cli/program/help/pages/cluster.ts'],
    expected: 'works',
    async run(desk) {
      const journal = 'journalctl() { echo "flag provided but not defined: -quota-backend-byte"; }';
      const typed = await desk.type(`${journal}\n${await example(desk, 'doctor', /journalctl/)}`);
      return judge(typed, typed.text.includes('quota-backend-byte'));
    },
  },
  {
    title: 'the example that pipes a log, if there is no log',
    expected: 'fails harmlessly',
    run: async (desk) =>
      judge(await desk.type(`journalctl() { false; }\n${await example(desk, 'doctor', /journalctl/)}`), false),
  },
  {
    title: "the browser's search in keys",
    covers: ['cli/browser/views/level.ts'],
    expected: 'works',
    async run(desk) {
      await put(desk.main, '/found', 'TEXT');
      const typed = await desk.type('etcdctl ls / --recursive | grep -iFe FOUND');
      return judge(typed, typed.text.includes('/found'));
    },
  },
  {
    title: 'the encryption with a public key',
    covers: ['cli/program/failure.ts'],
    expected: 'works',
    behindExec: 'fails harmlessly',
    async run(desk) {
      const refusal = await desk.type(`etcdctl snapshot save --encrypt=age1${'q'.repeat(58)} backup.db`);
      // The stand-in for age keeps the snapshot readable.
      await desk.type(`age() { cat >"$4"; }; ${commandIn(refusal, /age -r/)}`);
      const typed = await desk.type('{ etcdctl snapshot verify -; } <FILE');
      return judge(typed, typed.text.includes('sound:'));
    },
  },
  {
    title: 'the search in values',
    expected: 'works',
    async run(desk) {
      await put(desk.main, '/app/found', 'db1');
      const typed = await desk.type(await example(desk, 'get', /grep/));
      return judge(typed, typed.text.includes('/found'));
    },
  },
  {
    title: 'the printed restore of a namespace',
    covers: ['cli/command-parts/values/restore-commands.ts'],
    expected: 'works',
    run: (desk) => restoreNamespace(desk, false),
  },
  {
    title: 'the printed restore of a namespace, if the objects cannot be read',
    expected: 'fails harmlessly',
    run: (desk) => restoreNamespace(desk, true),
  },
  {
    title: 'the example that enables authentication',
    covers: ['cli/program/help/pages/cluster.ts'],
    expected: 'works',
    run: (desk) => enableAuth(desk, false),
  },
  {
    title: 'the example that enables authentication, if the user cannot be added',
    expected: 'fails harmlessly',
    run: (desk) => enableAuth(desk, true),
  },
];
