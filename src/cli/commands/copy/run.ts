import { hint, type Message, printable, type ShellCommand, type Warning, warning } from '../../../base/index.ts';
import { plural } from '../../../base/text/plural.ts';
import { Spool } from '../../../base/files/spool.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import {
  applyCopy,
  checkCopy,
  copyCommand,
  type CopyOptions,
  type CopyPlan,
  type CopyResult,
  planCopy,
  targetInFolder,
} from '../../../operations/key-edits/index.ts';
import type { GuardFlags } from '../../command-parts/guard-flags.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { readWithProgress } from '../../command-parts/key-reading.ts';
import { keyCount, stopError } from '../../command-parts/outcome.ts';
import { showUndoOfKeys, wordsFor } from '../../command-parts/undo-hint.ts';
import { userOf } from '../../command-parts/user.ts';
import { WayBack } from '../../command-parts/way-back.ts';
import { writingAccess } from '../../command-parts/writing-access.ts';
import { commandError } from '../../errors/errors.ts';
import { progressBar } from '../../io/progress.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import type { Context } from '../../program/context.ts';
import { type CopyCounts, copyReport } from './report.ts';

/** How much of the values is held in memory if the temporary file cannot be written. */
const MAX_MEMORY_BYTES = 1024 * 1024 * 1024;

export function run(context: Context, options: CopyOptions & GuardFlags): Promise<void> {
  const spool = new Spool({ ...spoolOptions(context.io), maxMemoryBytes: MAX_MEMORY_BYTES });
  return copyWith(context, spool, options).finally(() => spool.close());
}

async function copyWith(context: Context, spool: Spool, typed: CopyOptions & GuardFlags): Promise<void> {
  const newKey = targetInFolder(typed);
  const options = { ...typed, target: newKey ?? typed.target };
  const { print, settings } = context;
  const { isMove, isPrefix, source, target } = options;
  const plan = await readWithProgress(context, (dependencies) => planCopy(dependencies, spool, options));
  const warn = (message: Message): void => context.report(message);
  if (plan.warning !== undefined) context.report(plan.warning);
  const inspector = createInspector(settings.client);
  const guards = { ...typed, encryption: await readEncryptionConfig(typed.encryptionConfig) };
  const checked = await checkCopy(
    { access: writingAccess(context), inspector, onWarning: warn, user: userOf(context) },
    plan,
    guards,
  );
  for (const each of warningsOf(plan)) warn(each);
  if (options.dryRun) {
    for (const line of plan.renaming.examples()) context.inform(line);
    const expected = { added: plan.copies.length - plan.replaced, replaced: plan.replaced };
    print.report(copyReport(countsOf(plan, expected), { isMove, newKey, revisions: undefined }));
    return requireComplete(plan, { ...expected, remaining: isMove ? plan.existing.count + plan.locks.count : 0 });
  }
  await checked.admission.confirm();
  // The sources come first, so that they are back before their copies are deleted.
  const keys = isMove ? [source, target] : [target];
  const wayBack = new WayBack(context, () => keys.map((key) => wordsFor(key, isPrefix)));
  const control = wayBack.begin();
  const bar = progressBar(context, isMove ? 'moving' : 'copying');
  const result = await applyCopy(checked, { ...control, onProgress: (done) => bar.update(done, plan.copies.length) });
  bar.clear();
  const { revisions, stop } = result;
  if (stop === undefined) print.report(copyReport(countsOf(plan, result), { isMove, newKey, revisions }));
  // Nothing but the keys at the target tells of an earlier run.
  const mayBeContinued = isPrefix && !plan.isTargetEmpty && (isMove || options.ifExists !== 'fail');
  if (!wayBack.showIfUncertain(result))
    await showUndoOfKeys(context, checked.store, revisions, { keys, isPrefix, mayBeContinued });
  if (stop === undefined) return requireComplete(plan, result);
  const written = result.added + result.replaced;
  const progress = `${isMove ? 'mv' : 'cp'} stopped after ${written} of ${keyCount(plan.copies.length)}`;
  throw stopError(stop, { progress, hints: [hint`to continue: ${continuation(options)}`], signal: control.signal });
}

const countsOf = (plan: CopyPlan, { added, replaced }: Pick<CopyResult, 'added' | 'replaced'>): CopyCounts => ({
  added,
  replaced,
  equal: plan.equal,
  skipped: plan.existing.count,
  leftOut: plan.locks.count,
});

/** The targets that a copy has written exist, whereas the keys that a move has written are no longer sources. */
const continuation = (options: CopyOptions): ShellCommand =>
  copyCommand(options.isMove || options.ifExists !== 'fail' ? options : { ...options, ifExists: 'skip' });

function warningsOf({ locks, objects, changesRegistry }: CopyPlan): Warning[] {
  const warnings: Warning[] = [];
  if (locks.count > 0) warnings.push(warning`${locks.lines('keys of locks or elections are left alone').join('\n')}`);
  if (objects.count > 0) {
    const facts = 'An object has its name inside its value, and encryption binds it to its key';
    const effect = changesRegistry
      ? 'So this does not rename an object: Kubernetes may lose it, or fail to read it and its whole kind'
      : 'So a copy is of use only if it is written back to the same key';
    warnings.push(
      warning`Kubernetes objects: ${objects.count}, such as ${printable(objects.first[0] ?? '')}. ${facts}. ${effect}`,
    );
  }
  return warnings;
}

type Ending = Pick<CopyResult, 'added' | 'replaced' | 'remaining'> & Partial<Pick<CopyResult, 'contended'>>;

/** Fails if a move has left keys under its source, if a copy has given up a key, or if there was nothing to copy. */
function requireComplete({ options, existing, locks, equal }: CopyPlan, ending: Ending): void {
  const { added, replaced, remaining, contended } = ending;
  const contendedLines = contended ? contended.lines('keys whose source or target other clients are writing') : [];
  if (remaining > 0) {
    const newKeys = remaining - existing.count - locks.count - (contended?.count ?? 0);
    const mayContinue = newKeys > 0 || contendedLines.length > 0;
    throw commandError(
      `${keyCount(remaining)} ${plural(remaining, 'stays', 'stay')} at the source ${printable(options.source)}`,
      [
        ...existing.lines('targets that exist'),
        ...(locks.count > 0 ? [`keys of locks or elections: ${locks.count}`] : []),
        ...contendedLines,
        ...(newKeys > 0 ? [`keys that other clients have created meanwhile: ${newKeys}`] : []),
        ...(mayContinue ? [hint`stop the clients that write these keys, and then run: ${continuation(options)}`] : []),
      ],
    );
  }
  if (!options.isMove && contendedLines.length > 0)
    throw commandError('some keys were not copied', [...contendedLines, hint`to continue: ${continuation(options)}`]);
  if (added + replaced + equal + existing.count > 0) return;
  const cause = locks.count > 0 ? 'the keys belong to locks or elections' : 'another client has deleted the source';
  throw commandError(`${cause}: nothing was changed`);
}
