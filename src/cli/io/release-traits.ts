/**
 * What differs between the releases of Go's etcdctl that we can replace, as far as a working script may rely on it. The
 * columns of their tables are in printers/old-layout.ts.
 */
import type { ReplacedRelease, Run } from './run.ts';
import { compareReleases } from '../../base/index.ts';

/** The first tag of etcd that has the trait, if 3.3.0 lacks it, and the first tag that no longer has it. */
interface Tags {
  readonly from?: string;
  readonly until: string;
  /** The first tag without the trait in each older series that has got the change too. */
  readonly backports?: readonly string[];
}

const TRAITS = {
  defaultsToV2: { until: '3.4.0' },
  /** ETCDCTL_API is removed from the environment, so an etcdctl in a child process has the default API. */
  hidesApiVariable: { until: '3.6.0' },
  /** `-w` has no effect on the commands that print only sentences, and ETCDCTL_WRITE_OUT none on `snapshot status`. */
  ignoresFormat: { until: '3.6.0' },
  /** v3 ignores HTTPS_PROXY. */
  ignoresProxy: { until: '3.4.28' },
  /** `--insecure-skip-tls-verify` has no effect unless something else selects TLS. */
  skipVerifySelectsNoTls: { until: '3.6.0' },
  /** The client waits for its first connection for `--dial-timeout`, before any other timeout begins. */
  connectsAtOnce: { until: '3.3.14' },

  healthyOnStderr: { from: '3.3.14', until: '3.5.0' },
  healthIgnoresAlarms: { until: '3.5.0' },
  memberListNeedsNoQuorum: { until: '3.5.0' },
  /** `lock` exits with 1 instead of the exit code of its failed command. */
  lockHidesExitCode: { until: '3.5.0' },
  /** `endpoint status -w fields` has RaftTerm after RaftIndex, and not only in the header. */
  repeatsRaftTerm: { until: '3.7.2', backports: ['3.5.34', '3.6.15'] },
  defragOmitsDuration: { until: '3.6.0' },

  /** The JSON of `txn` has `ResponseRange` instead of `response_range`. */
  txnHasGoNames: { until: '3.5.0' },
  /** JSON has `[]` instead of `null` for no endpoints, or for no events. */
  printsEmptyLists: { until: '3.6.0' },
  printsEmptyEvents: { until: '3.7.0' },

  /** `--command-timeout` does not limit the download of a snapshot. */
  saveHasNoDeadline: { until: '3.4.0' },
  saveOmitsServerVersion: { until: '3.6.0' },
  /** The exit code of `snapshot save` and `snapshot restore` depends on the step that has failed. */
  snapshotExitsByStep: { until: '3.4.0' },
  /** A restore refuses a used directory with `data-dir "X" exists`. */
  restoreSaysExists: { until: '3.5.0' },

  /** In v2, a missing argument has exit code 128. */
  v2ExitsWithBadArgs: { from: '3.5.0', until: '3.6.0' },
  /** In v2, an unknown word with a dash is an argument after any argument, and not only after a flag and an argument. */
  v2StopsAtFirstArgument: { from: '3.5.0', until: '3.6.0' },
} as const satisfies Record<string, Tags>;

export type Trait = keyof typeof TRAITS;

export const isBefore = ({ version }: ReplacedRelease, tag: string): boolean => compareReleases(version, tag) < 0;

export function hasTrait(release: ReplacedRelease | undefined, trait: Trait): boolean {
  if (release === undefined) return false;
  const { from, until, backports }: Tags = TRAITS[trait];
  const end = backports?.find((tag) => tag.startsWith(`${release.series}.`)) ?? until;
  return isBefore(release, end) && (from === undefined || !isBefore(release, from));
}

/** Whether the running command line imitates a release with this trait. */
export const imitates = (run: Pick<Run, 'matchedRelease'>, trait: Trait): boolean =>
  hasTrait(run.matchedRelease, trait);

/** The variables that a release removes before it starts the command of `lock`, `watch` or `exec-watch`. */
export const hiddenVariables = (release: ReplacedRelease | undefined): Record<string, undefined> =>
  hasTrait(release, 'hidesApiVariable') ? { ETCDCTL_API: undefined } : {};
