import { type Detail, hint, printable } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';

/** Counts the values that a command could not decrypt, so that its output does not pass for complete. */
export class UndecryptedValues {
  count = 0;
  /** What to do, or why the first value could not be decrypted. */
  details: readonly Detail[] = [];

  /** @param reason undefined if no encryption configuration was given */
  readonly add = (key: Uint8Array, reason: string | undefined): void => {
    if (this.count++ > 0) return;
    this.details = [
      `the first is ${printable(key)}`,
      reason ?? hint`give the API server's EncryptionConfiguration with --encryption-config=FILE`,
    ];
  };

  get text(): string {
    return `${counted(this.count, 'value')} could not be decrypted`;
  }
}
