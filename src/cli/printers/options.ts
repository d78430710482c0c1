import type { Run } from '../io/run.ts';
import { compareReleases, IMITATED, REPLACEABLE } from '../../base/etcd/releases.ts';

/** The options of a format's printer. */
export interface PrinterOptions {
  readonly out: Writer;
  /** stderr. `simple` prints unhealthy endpoints there. */
  readonly err: Writer;
  /** Whether `--hex` is set. */
  readonly hex: boolean;
  /** Whether `fields` prints the lines of etcdctl 3.4 and 3.5. */
  readonly isOldLayout?: boolean;
  /** Whether the output also omits the fields that etcdctl 3.4 added. */
  readonly isLayout33?: boolean;
  /** Whether `fields` prints the Raft term of a status twice. */
  readonly repeatsRaftTerm?: boolean;
  /** Whether `simple` prints healthy endpoints on stderr too. */
  readonly isHealthyOnStderr?: boolean;
  /** The replaced release whose JSON is printed. */
  readonly matchedRelease?: Run['matchedRelease'];
  /** The width of the output, if it is a terminal. */
  readonly columns: number | undefined;
  /** The terminal reports no size, so tables are neither wrapped nor split. */
  readonly lacksSize?: boolean | undefined;
  /** Whether a person at a shell reads the output. */
  readonly isAtShell?: () => boolean;
  /** Colours for healthy and unhealthy states. If undefined, the output is plain text. */
  readonly paint?: { readonly out: Paint; readonly err: Paint };
}

/** Colours a text as a good, a doubtful or a bad state. */
export interface Paint {
  good(text: string): string;
  doubtful(text: string): string;
  bad(text: string): string;
}

/** The output of a printer. The printer does not modify a chunk after passing it to `write`. */
export interface Writer {
  write(chunk: string | Uint8Array): void;
}

/** Returns the layout of the release that we replace, or else of the release that we imitate. */
export function layoutOf({ replaces }: Pick<Run, 'replaces'>): string {
  const replaced = replaces && REPLACEABLE.find(({ series }) => series === replaces.series);
  return (replaced ?? IMITATED).layout;
}

/** Whether a layout lacks the columns and lines that etcdctl 3.6 has added. The first test saves `get` the comparison. */
export const isOldLayout = (layout: string): boolean =>
  layout !== IMITATED.layout && compareReleases(layout, '3.6') < 0;
