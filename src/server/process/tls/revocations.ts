import { inputLimits, messageOf } from '../../../base/index.ts';
import type { PeerIdentity } from '../../../protocol/grpc/index.ts';
import { SettingsError } from '../check-settings.ts';
import { plainSerial, revokedSerials } from './revocation-list.ts';
import { WatchedFile } from './watched-file.ts';

/** Returns why a certificate is rejected, or undefined if it is accepted. */
export type Verdict = (peer: Pick<PeerIdentity, 'serials'>) => string | undefined;

const allowAll: Verdict = () => undefined;

/**
 * Rejects certificates in a revocation list. Reads the file again when it changes, and rejects every certificate if the
 * file becomes unreadable.
 * @param path the file; empty if there is no list
 * @throws SettingsError if the file cannot be read at the start
 */
export function revocations(path: string): Verdict {
  if (path === '') return allowAll;
  const file = new WatchedFile(path, inputLimits.revocationList);
  let content: Buffer | undefined;
  let revoked: ReadonlySet<string> = new Set();
  const refresh = (): void => {
    const fresh = file.read();
    if (fresh !== content) revoked = revokedSerials(fresh);
    content = fresh;
  };
  try {
    refresh();
  } catch (error) {
    throw new SettingsError(`the certificate revocation list ${path} cannot be read: ${messageOf(error)}`);
  }
  return ({ serials }) => {
    try {
      refresh();
    } catch (error) {
      return `the certificate revocation list cannot be read: ${messageOf(error)}`;
    }
    const serial = serials.map(plainSerial).find((each) => revoked.has(each));
    return serial === undefined ? undefined : `transport: certificate serial ${serial.toLowerCase()} revoked`;
  };
}
