import { hint } from '../../../base/index.ts';
import { joinRevisions, parseRevisions, type Revisions, spanOf } from '../../../operations/rollback/index.ts';
import type { Arguments } from '../../program/command.ts';
import { checkSaveFirst, minFreeFlag } from '../../command-parts/min-free.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, filePath, type FlagSpec, type FlagValues, int64, singleString, string } from '../../flags/index.ts';
import { type TypedRange, typedRange } from '../../command-parts/ranges.ts';
import { guardFlags } from '../../command-parts/guard-flags.ts';
import { diffFlag } from '../../command-parts/planned-changes.ts';
import { identityFlag } from '../../command-parts/lock-flags.ts';

const leasePolicies = ['fail', 'skip', 'permanent'];

const undoRev: FlagSpec<Revisions> = {
  typeName: 'revisions',
  default: [],
  defaultText: '',
  usage: 'revert only what these revisions changed, such as 7 or 7-9,12; without a key, this applies to all keys',
  completes: 'nothing',
  parse: parseRevisions,
  join: joinRevisions,
};

export const flags = {
  prefix: bool(false, 'roll back all keys that begin with the key'),
  fromKey: bool(false, 'roll back all keys greater than or equal to the key, in byte order'),
  toRev: int64(0n, 'restore the keys as they were at this revision (with --from, a revision of the snapshot)'),
  undoRev,
  from: singleString("make the keys equal to those in this snapshot; with --undo-rev, use the snapshot's history", {
    completes: 'files',
    empty: 'refused',
    emptyError: '--from needs a filename',
  }),
  skipHashCheck: bool(false, 'with --from: accept a file whose digest is missing or wrong'),
  saveFirst: filePath(
    'first save and verify a snapshot in this file, and read the history there; a second run uses the file again',
    { empty: 'refused', emptyError: '--save-first needs a filename' },
  ),
  ...minFreeFlag('with --save-first: '),
  freeSpace: bool(
    false,
    'if the database is too full, defragment it; with --save-first, also compact the saved history if necessary',
  ),
  dryRun: bool(false, 'print the plan and change nothing'),
  ...diffFlag,
  expiredLeases: string(
    'fail',
    'what to do with keys whose lease has ended: fail (leave them out and exit with 1), skip, or permanent (write them without a lease)',
    { values: leasePolicies, empty: 'invalid' },
  ),
  includeLocks: bool(false, 'also roll back the keys of locks and elections; two clients may then hold the same lock'),
  skipConflicts: bool(false, 'skip keys that other clients have modified, and continue with the rest'),
  ...identityFlag,
  ...guardFlags,
} as const;

export interface Options extends FlagValues<typeof flags>, TypedRange {
  /** The value of the global flag `--max-request-bytes`. */
  readonly maxRequestBytes?: number;
}

/** The connection is not known yet, so a whole command could list the revisions of another cluster. */
const HISTORY_HINT = hint`to find the revision, use the command \`history KEY\` or \`history PREFIX --prefix\``;

export function options(values: FlagValues<typeof flags>, { args, given }: Arguments): Options {
  const isUndo = given.has('undoRev');
  if (isUndo ? given.has('toRev') : !given.has('toRev') && !given.has('from'))
    throw badArgs('rollback needs either --undo-rev, or --to-rev or --from', isUndo ? [] : [HISTORY_HINT]);
  if (given.has('toRev') && values.toRev < 1n) throw badArgs('--to-rev must be at least 1');
  if (isUndo && spanOf(values.undoRev)[0] < 2n) throw badArgs('--undo-rev must be at least 2');
  checkSaveFirst(values);
  if (values.skipHashCheck && !given.has('from')) throw badArgs('--skip-hash-check needs --from');
  if (!leasePolicies.includes(values.expiredLeases)) throw badArgs('--expired-leases must be fail, skip or permanent');
  if (args.length > 2 || (args.length === 0 && !isUndo))
    throw badArgs('rollback needs a key and an optional range_end');
  const [key = '', ...rangeEnd] = args;
  const { fromKey } = values;
  const prefix = values.prefix || (args.length === 0 && !fromKey);
  if (Number(prefix) + Number(fromKey) + rangeEnd.length > 1)
    throw badArgs('give only one of --prefix, --from-key and range_end');
  if (key === '' && !prefix && !fromKey) throw badArgs('the key is empty: add --prefix for all keys');
  // An undo reverts only what its revisions have changed, and has to reach as far as the `del` that it reverts.
  return { ...values, ...typedRange(args, { prefix, fromKey }, isUndo ? 'accept' : 'refuse') };
}
