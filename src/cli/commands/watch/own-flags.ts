/** The flags of `watch` that apply to the whole command line and that Go's etcdctl lacks, and their combinations. */
import { badArgs, badFeature } from '../../errors/errors.ts';
import { bool, duration, type FlagValues, singleString } from '../../flags/index.ts';
import type { watchFlags } from './request.ts';

const ONLY = ['put', 'delete'];
const UNTIL = ['exists', 'delete', 'change'];

export const ownFlags = {
  initial: bool(
    false,
    'first print the current keys as PUT events; after a compaction or a restore, print the differences and go on',
  ),
  only: singleString('report only events of this type: put or delete', { values: ONLY, empty: 'ignored' }),
  debounce: duration('0s', 'run the command once for a burst of changes, when no change has come for this long'),
  until: singleString(
    'exit when a key exists (exists), when all keys are gone (delete), or after the first change (change)',
    { values: UNTIL, empty: 'ignored' },
  ),
  timeout: duration('0s', 'how long to wait with --until (0: no limit)'),
} as const;

export type OwnFlags = FlagValues<typeof ownFlags>;

/** Whether the command waits for a state of the keys, which it must read as well as watch. */
export const awaitsState = ({ until }: OwnFlags): boolean => until === 'exists' || until === 'delete';

/** @throws {CliError} exit code 4 for an unknown word, 128 for a flag that would have no effect */
export function checkFlags(
  flags: OwnFlags & FlagValues<typeof watchFlags> & { readonly interactive: boolean },
  hasCommand: boolean,
): void {
  const { initial, only, debounce, until, timeout, interactive, rev, fromKey } = flags;
  if (until !== '' && !UNTIL.includes(until))
    throw badFeature(`--until must be exists, delete or change, not "${until}"`);
  if (only !== '' && !ONLY.includes(only)) throw badFeature(`--only must be put or delete, not "${only}"`);
  const [given] = Object.entries({ initial, only, debounce, until }).find(([, value]) => Boolean(value)) ?? [];
  const refusals: readonly (readonly [boolean, string])[] = [
    [timeout < 0, '--timeout must not be negative'],
    [debounce < 0, '--debounce must not be negative'],
    [timeout > 0 && until === '', '--timeout requires --until'],
    [interactive && given !== undefined, `--${given} cannot be combined with --interactive`],
    [interactive && fromKey, 'with --interactive, --from-key belongs on the line of a watch'],
    [debounce > 0 && !hasCommand, '--debounce requires a command after --'],
    [initial && rev !== 0n, '--initial begins with the current keys, so it cannot be combined with --rev'],
    [awaitsState(flags) && rev !== 0n, `--until=${until} checks the current keys, so it cannot be combined with --rev`],
    [only === 'delete' && initial, '--initial prints PUT events, which --only=delete would leave out'],
    [
      only === 'delete' && until === 'exists',
      '--until=exists waits for a PUT event, which --only=delete would leave out',
    ],
  ];
  for (const [isRefused, reason] of refusals) if (isRefused) throw badArgs(reason);
}
