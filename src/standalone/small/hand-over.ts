/** Connections on which the server may have read requests. */
const used = new Set<object>();
let hasPrinted = false;
let onlyReads = false;

/** The requests of this command change nothing. */
export function noteOnlyReads(): void {
  onlyReads = true;
}

export function notePrinted(): void {
  hasPrinted = true;
}

export function noteSent(connection: object): void {
  used.add(connection);
}

/** It is certain that the server read no request on this connection. */
export function noteUnread(connection: object): void {
  used.delete(connection);
}

/** Whether the server may have read a request. */
export const hasSent = (): boolean => used.size > 0;

/** Whether the complete program may do the command again from the start. */
export const canHandOver = (): boolean => !hasPrinted && (used.size === 0 || onlyReads);

/**
 * Leaves the command to the complete program if this one cannot do it.
 * @throws Error if the command has had effects that must not be repeated
 */
export function handOver(reason: string): never {
  if (canHandOver()) host.handOver(reason);
  throw new Error(`not available in the small runtime: ${reason}`);
}
