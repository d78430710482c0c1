import { networkInterfaces } from 'node:os';

/** Whether a network interface of this machine has this IP address. */
export function isOwnAddress(host: string): boolean {
  try {
    return Object.values(networkInterfaces()).some((each = []) => each.some(({ address }) => address === host));
  } catch {
    return false; // Some sandboxes forbid the listing.
  }
}
