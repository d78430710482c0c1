import { advice, type Advice, explained, hint, latin1, type Message, printable, warning } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { isLockKey } from '../export-import/format.ts';
import type { GuardedChange } from '../guarded-writer/index.ts';
import { writeChanges } from '../guarded-writer/run.ts';
import type { Store } from '../history/index.ts';
import type { Renaming } from '../keys/index.ts';
import { type GuardedObjects, guardObjects, misplacedObjects } from '../object-guards/guard.ts';
import type { Change, GuardOptions, Origin } from '../object-guards/index.ts';

interface Exemption {
  readonly reason: string;
}

/** Says why a guard does not apply to a caller. */
export const exempt = (reason: string): Exemption => ({ reason });

/** Whoever runs the command. */
export interface User {
  /** Whether `--yes` was given. */
  readonly yes: boolean;
  readonly hasTerminal: boolean;
  /** Whether a person types at that terminal. A script would wait for ever at a question that it does not expect. */
  readonly isPerson: boolean;
  /** @throws if the answer is no */
  ask(question: string): Promise<void>;
}

export interface AdmitDependencies {
  readonly onWarning: (message: Message) => void;
  /** Without a user, everything that needs a confirmation is refused. */
  readonly user?: User | undefined;
}

export interface AdmitOptions extends GuardOptions {
  readonly allowPartialNames?: boolean;
  readonly allowMisplaced?: boolean;
  readonly dryRun?: boolean;
}

interface Names {
  readonly renaming: Renaming;
  /** How the command line calls the two prefixes. */
  readonly labels: readonly [from: string, to: string];
  /** How to run the command with prefixes that end with a slash. */
  readonly withSlashes: Advice;
}

interface Objects {
  readonly store: () => Promise<Store>;
  /** The changes that Kubernetes may see. */
  readonly changes: List<Change>;
  /** The history from which the values come. Each value then returns to its own key. */
  readonly origin?: Origin;
  /** Set if the caller knows, and has said, that objects are moved, replaced, or copied into Kubernetes' prefix. */
  readonly changesKeys?: boolean;
}

/** What each guard gets to see. */
interface Writes {
  readonly names: Names | Exemption;
  readonly objects: Objects | Exemption;
  /** The keys to write, from which the caller has left out the locks. */
  readonly locks: Iterable<Pick<GuardedChange, 'key' | 'lease'>> | Exemption;
}

export interface Admission {
  /** Undefined if no change concerns Kubernetes. */
  readonly objects: GuardedObjects | undefined;
  /** Asks the open questions once, and returns the function that writes. Call it after all other checks. */
  confirm(): Promise<typeof writeChanges>;
}

/**
 * Applies the rule for folders, the rule for locks and the guards for Kubernetes. Changes nothing.
 * @throws OperationError `partial-names`, `lock-key`, and the errors of `guardObjects`
 */
export async function admitWrites(
  deps: AdmitDependencies,
  { names, objects, locks }: Writes,
  options: AdmitOptions = {},
): Promise<Admission> {
  const { user, onWarning } = deps;
  const asksAboutNames = !('reason' in names) && checkFolders(deps, names, options);
  for (const { key, lease = 0n } of 'reason' in locks ? [] : locks) {
    if (isLockKey(key, lease))
      throw new OperationError('lock-key', `${printable(key)} would join the queue of a lock: nothing was changed`);
  }
  let guarded: GuardedObjects | undefined;
  let movesObjects = false;
  let misplacesObjects = false;
  if (!('reason' in objects) && (objects.changes.length > 0 || objects.origin !== undefined)) {
    const { changes, origin } = objects;
    guarded = await guardObjects(await objects.store(), changes, options, origin);
    const renaming = 'reason' in names ? undefined : names.renaming;
    const misplaced = origin ? undefined : await misplacedObjects(changes, renaming, options);
    if (misplaced !== undefined) onWarning(warning`${misplaced}`);
    misplacesObjects = misplaced !== undefined;
    movesObjects = objects.changesKeys === true;
  }
  async function ask(): Promise<typeof writeChanges> {
    if (asksAboutNames) await user?.ask('Go on with the prefixes as you typed them?');
    if (options.allowMisplaced) return writeChanges;
    // A protected context demands `--yes` of every script, so that flag does not allow an object under a wrong key.
    if (misplacesObjects) await confirmOtherKeys(user, '--allow-misplaced');
    else if (movesObjects && !user?.yes) await confirmOtherKeys(user, '--yes');
    return writeChanges;
  }
  let confirmed: ReturnType<typeof ask> | undefined;
  return { objects: guarded, confirm: () => (confirmed ??= ask()) };
}

/** A script behind a terminal that gives `--yes` expects no question, and would wait for ever. */
async function confirmOtherKeys(user: User | undefined, flag: string): Promise<void> {
  if (user?.isPerson || (user?.hasTerminal && !user.yes)) return user.ask("Change the keys of Kubernetes' objects?");
  throw new OperationError('misplaced-object', "this would change Kubernetes' objects: nothing was changed", {
    details: [hint`create the objects under their new names with kubectl, or give ${flag} to go on`],
  });
}

/** Returns the function that writes, for a caller that none of the guards concerns. */
export const exemptWriter: (exemption: Exemption) => typeof writeChanges = () => writeChanges;

/** Reports what the guards for Kubernetes have found, and returns the place of each key in the order of writing. */
export function writingOrder(
  { onWarning }: AdmitDependencies,
  { ordered, warnings, deletions }: GuardedObjects,
): (key: Uint8Array) => bigint | undefined {
  for (const { key, problem } of deletions?.objects ?? [])
    if (problem === 'terminating') onWarning(warning`Kubernetes will delete ${printable(key)}, which is terminating`);
  for (const each of warnings) onWarning(each);
  const ranks = new Map(Array.from(ordered, ({ key }, rank) => [latin1(key), BigInt(rank)]));
  return (key) => ranks.get(latin1(key));
}

/** `--yes` does not lift this rule, because a protected context demands that flag of every script. Returns whether to ask. */
function checkFolders({ user, onWarning }: AdmitDependencies, names: Names, options: AdmitOptions): boolean {
  const doubt = names.renaming.doubt(names.labels);
  if (doubt === undefined) return false;
  const { lines } = doubt;
  const isOpen = doubt.isSerious && options.allowPartialNames !== true;
  const fix = doubt.fix ?? advice`to treat the prefixes as folders: ${names.withSlashes}`;
  const hints = isOpen ? [hint`${fix}`] : [];
  if (isOpen && options.dryRun !== true && user?.isPerson !== true) {
    throw new OperationError('partial-names', `${lines[0]}: nothing was changed`, {
      details: [...lines.slice(1), ...hints, hint`to use the prefixes as you typed them, add --allow-partial-names`],
    });
  }
  onWarning(explained(warning`${lines[0] ?? ''}`, [...lines.slice(1), ...hints]));
  return isOpen;
}
