import { type ShellCommand } from '../../../../base/index.ts';
import type { FindingCode } from '../../codes.ts';
import type { Fix } from '../../fix.ts';

export interface Words {
  /** The flag or variable that the line names, or `a setting`. */
  readonly setting: string;
  /** The peers or callers, or a phrase such as `a peer`. */
  readonly who: string;
  /** The release that the line names for the data or the cluster, such as `3.5`. */
  readonly release: string | undefined;
  /** The minor release that has written the log, if the log names it. */
  readonly ownRelease?: string | undefined;
  /** The command that examines the data directory. */
  readonly inspect: ShellCommand;
}

export interface Wording {
  readonly says: string;
  readonly fix: Fix;
  /** Whether the fix is an examination, after which etcd cannot be started yet. */
  readonly examines?: true;
  /** Other codes under which the checks of the state report the same matter. */
  readonly coveredBy?: readonly FindingCode[];
}

export type Wordings = Record<string, (words: Words) => Wording>;

export const MEMBERSHIP = [
  'foreign-data',
  'data-lost',
  'cluster-state-new',
  'member-removed',
  'member-not-added',
  'initial-cluster-differs',
] as const;
export const CERTIFICATES = [
  'certificate-expired',
  'certificate-not-yet-valid',
  'certificate-wrong-host',
  'certificate-wrong-use',
  'certificate-untrusted',
  'certificate-invalid',
  'certificate-key-mismatch',
  'certificate-unreadable',
  'certificate-not-in-use',
] as const;

export const certificate = (says: string, fix: Fix): Wording => ({ says, fix, coveredBy: CERTIFICATES });
