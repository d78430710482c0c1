import { messageOf } from '../../../base/index.ts';
import type { Addressed } from './connection.ts';
import type { ContextStore } from './store.ts';

/** A context as `context ls` and `context show` print it. Passwords and tokens are replaced by `***`. */
export interface ContextEntry extends Addressed {
  readonly name: string;
  readonly isCurrent: boolean;
  readonly isProtected: boolean;
  /** Why the context cannot be used; empty if it can. */
  readonly problem: string;
}

/** Reads a context for printing. @throws {CliError} if it cannot be used */
export function readEntry(store: ContextStore, name: string): ContextEntry {
  const { connection, knownAs, isProtected } = store.read(name).context;
  const { user, password, authJwtToken } = connection;
  const masked = {
    ...(user && { user: user.replace(/:.*/s, ':***') }),
    ...(password && { password: '***' }),
    ...(authJwtToken && { authJwtToken: '***' }),
  };
  return {
    name,
    isCurrent: name === store.current,
    isProtected,
    connection: { ...connection, ...masked },
    knownAs,
    problem: '',
  };
}

/** Like `readEntry`, but puts an error into the entry, so that one broken file does not hide the others. */
export function readAnyEntry(store: ContextStore, name: string): ContextEntry {
  try {
    return readEntry(store, name);
  } catch (error) {
    const problem = messageOf(error);
    const isProtected = store.protectionOf(name)?.isProtected === true;
    return { name, isCurrent: name === store.current, isProtected, connection: {}, problem };
  }
}
