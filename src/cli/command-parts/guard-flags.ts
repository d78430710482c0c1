/** The flags of the commands that write many keys, and therefore pass the guards. */
import type { PrintedFlags } from '../../base/index.ts';
import { bool, type FlagValues } from '../flags/index.ts';
import { valueFlags } from './values/flags.ts';

export const guardFlags = {
  allowPartialNames: bool(
    false,
    'let a prefix match part of a name (/app matches /app2), and allow // in the new keys',
  ),
  allowVolumeDeletion: bool(false, 'continue even if Kubernetes could delete the data of a volume'),
  allowTerminating: bool(
    false,
    'write Kubernetes objects even if they were being deleted; Kubernetes will delete them again',
  ),
  allowUnreadable: bool(false, 'write Kubernetes objects even if the API server could not read them'),
  encryptionConfig: valueFlags.encryptionConfig,
} as const;

/** The same for the commands that can give a key another name. */
export const renamingGuardFlags = {
  ...guardFlags,
  allowMisplaced: bool(false, 'store Kubernetes objects even under the key of another object'),
} as const;

export type GuardFlags = FlagValues<typeof guardFlags> & { readonly allowMisplaced?: boolean };

/** Repeats these flags in a suggested command. */
export function printedGuardFlags(flags: GuardFlags): PrintedFlags {
  const { allowPartialNames, allowVolumeDeletion, allowTerminating, allowUnreadable, encryptionConfig } = flags;
  return {
    allowPartialNames,
    allowVolumeDeletion,
    allowTerminating,
    allowUnreadable,
    allowMisplaced: flags.allowMisplaced,
    encryptionConfig: encryptionConfig || undefined,
  };
}
