import { type Detail, hint, warning } from '../../../base/advice/message.ts';
import {
  atLeast,
  detailsOf,
  equalBytes,
  etcdctl,
  inputLimits,
  printable,
  shellWord,
  whenAborted,
} from '../../../base/index.ts';
import { readKey, writeKey } from '../../../operations/key-edits/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import { isApiServerObject } from '../../../operations/guarded-writer/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { only } from '../../command-parts/arguments.ts';
import { temporarySpace } from '../../io/spooled-output.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { showUndo, wordsFor } from '../../command-parts/undo-hint.ts';
import { writingAccess } from '../../command-parts/writing-access.ts';
import { badArgs, CliError, commandError, withDetails } from '../../errors/errors.ts';
import { interruptExitCode } from '../../errors/exit-codes.ts';
import { bool } from '../../flags/index.ts';
import { canAsk, confirm } from '../../io/confirm.ts';
import { factTable, type Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { Draft } from './draft.ts';
import { editorsOf, runEditor } from './editor.ts';
import { editedValue, isEmptied, isJson, isText, jsonProblem } from './text.ts';
import type { EditJson } from '../../printers/documents/keys.ts';

interface Options {
  readonly key: Uint8Array;
  readonly dryRun: boolean;
}

async function run(context: Context, { key, dryRun }: Options): Promise<void> {
  const { io, print, settings } = context;
  const access = writingAccess(context);
  const read = await readKey(access, key);
  const kv = editable(key, read.kv);
  const editors = editorsOf(io);
  if (editors.length === 0) throw noEditor(kv, 'neither VISUAL nor EDITOR is set, and there is no terminal');
  const limit = atLeast(
    { ...inputLimits.value, name: 'the value' },
    2 * kv.value.length + settings.client.maxRequestBytes,
  );
  const draft = new Draft(temporarySpace(io).directory, kv, limit);
  let revision: bigint | undefined;
  try {
    const value = await askForValue(context, editors, draft, kv);
    if (value !== undefined && dryRun) {
      print.report(editReport({ changed: true, dry_run: true }));
      return context.report(`your text is kept in ${printable(draft.path)}`);
    }
    if (value !== undefined) {
      const written = await writeKey(access, read, { key, value, lease: kv.lease });
      if (written === undefined) throw await conflict(access, key, draft, value);
      ({ revision } = written);
    }
  } catch (error) {
    if (draft.hasChanges)
      throw withDetails(error, [`your text is kept in ${printable(draft.path)}`, ...detailsOf(error)]);
    draft.remove();
    throw error;
  }
  draft.remove();
  print.report(editReport(revision === undefined ? { changed: false } : { changed: true, revision }));
  if (revision !== undefined) showUndo(context, [revision], wordsFor(key, false));
}

function editable(key: Uint8Array, kv: KeyValue | undefined): KeyValue {
  const name = printable(key);
  if (kv === undefined)
    throw commandError(`there is no key ${name}`, [hint`to create it: ${etcdctl`put ${key} VALUE --if-absent`}`]);
  if (isApiServerObject(key, kv.value)) {
    throw commandError(`${name} is a Kubernetes object, which only the API server should write`, [
      hint`change it with kubectl edit`,
      hint`if the API server is down, see "Restore the stored bytes" in the manual's docs/guides/kubernetes.md`,
    ]);
  }
  if (!isText(kv.value))
    throw commandError(`the value of ${name} is binary, and an editor could damage it`, byHand(kv));
  return kv;
}

const byHand = ({ key, mod_revision: revision }: KeyValue): Detail[] => [
  hint`save the value: ${etcdctl`get ${key} --raw`} >FILE`,
  hint`write the changed file, unless the key has changed: ${etcdctl`put ${key} --if-mod-rev=${revision}`} <FILE`,
];

const noEditor = (kv: KeyValue, cause: string): CliError =>
  commandError(`there is no editor: ${cause}`, [hint`set EDITOR, or change the value in two steps`, ...byHand(kv)]);

/** Returns the value that the user wants, or undefined if it is unchanged. */
async function askForValue(
  context: Context,
  editors: readonly string[],
  draft: Draft,
  kv: KeyValue,
): Promise<Uint8Array | undefined> {
  const ending = await runEditor(context.io, editors, draft.path);
  const signal = context.io.interrupts();
  if (signal.aborted || ending.kind === 'interrupted') throw interruption(signal);
  if (ending.kind === 'missing') throw noEditor(kv, `cannot run ${editors.map(printable).join(' or ')}`);
  if (ending.kind === 'failed') throw commandError(`${ending.cause}: nothing was written`);
  const saved = draft.read();
  const value = editedValue(kv.value, saved);
  if (equalBytes(value, kv.value)) return undefined;
  if (isEmptied(saved)) throw commandError('the file is empty: nothing was written');
  const problem = isJson(kv.value) ? jsonProblem(value) : undefined;
  if (problem !== undefined) await confirmInvalid(context, problem, signal);
  return value;
}

const interruption = (signal: AbortSignal): CliError =>
  new CliError(interruptExitCode(signal), 'interrupted: nothing was written');

async function confirmInvalid(context: Context, problem: string, signal: AbortSignal): Promise<void> {
  const { io, settings } = context;
  if (!settings.yes && !canAsk(io))
    throw commandError(`${problem}: nothing was written`, [hint`--yes accepts such a value`]);
  // The signal handlers are already installed, so Ctrl-C does not end the prompt by itself.

  const text = context.adviser.messageText(warning`${problem}. Write it anyway?`);
  await Promise.race([confirm(io, settings.yes, { text }), whenAborted(signal)]);
  if (signal.aborted) throw interruption(signal);
}

async function conflict(access: ClusterAccess, key: Uint8Array, draft: Draft, value: Uint8Array): Promise<CliError> {
  // The suggested command writes the file as it is, so remove the editor's final line break.
  draft.trimTo(value.length);
  const { kv } = await readKey(access, key);
  const overwrite = etcdctl`put ${key} --if-mod-rev=${kv?.mod_revision ?? 0n}`;
  return commandError(`${printable(key)} was ${kv ? 'changed' : 'deleted'} while you edited it: nothing was written`, [
    hint`to see that change: ${etcdctl`history ${key} --diff --limit=3`}`,
    hint`to write your text anyway: ${overwrite} <${shellWord(draft.path)}`,
  ]);
}

function editReport(facts: EditJson): Report {
  const text = facts.dry_run ? 'the value would change; nothing was written (--dry-run)' : 'OK';
  return {
    lines: () => [facts.changed ? text : 'the value is unchanged: nothing was written'],
    shape: () => jsonObject<EditJson>(facts),
    table: () => factTable({ ...facts }),
  };
}

export const command = defineCommand({
  usage: '<key>',
  completions: 'keys',
  flags: { dryRun: bool(false, 'run the editor and check the text, but write nothing') },
  takesKey: true,
  mutatesCluster: ({ dryRun }) => !dryRun,
  prints: () => ['line', 'report'],
  options: ({ dryRun }, parsed): Options => {
    const key = only(parsed, 'edit needs one key');
    if (key === '') throw badArgs('the key must not be empty');
    return { key: keyBytes(key), dryRun };
  },
  run,
});
