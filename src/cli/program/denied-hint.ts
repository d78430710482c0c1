/** Tells a user whose request for keys was denied which keys that user's roles allow. */
import { Deadline, hint, printable } from '../../base/index.ts';
import { listSome } from '../../base/text/list-some.ts';
import { ClientError, failedWith } from '../../client/index.ts';
import { type Grant, grantsOf } from '../../operations/keys/index.ts';
import { withDetails } from '../errors/errors.ts';
import type { Context } from './context.ts';
import { userNameOf } from './user-name.ts';

/** The requests delay the report of the error. */
const TIMEOUT_MS = 2000;
const MAX_LISTED = 5;

/** Returns the error with a hint, or the same error if the roles cannot be read or allow nothing. */
export async function withAllowedKeys(context: Context, error: unknown, isWrite: boolean): Promise<unknown> {
  const isDenied = error instanceof ClientError && error.kind === 'rpc' && failedWith(error, 'permission-denied');
  const user = isDenied ? await userNameOf(context.settings.client) : undefined;
  if (user === undefined || !isDenied) return error;
  const reading = async (): Promise<Grant[]> =>
    grantsOf(await context.client(), user, { deadline: Deadline.after(TIMEOUT_MS) });
  const grants = (await reading().catch(() => [])).filter(({ mayRead, mayWrite }) => (isWrite ? mayWrite : mayRead));
  const names = [...new Set(grants.map(({ key, isPrefix }) => `the ${isPrefix ? 'prefix' : 'key'} ${printable(key)}`))];
  if (names.length === 0) return error;
  const fix = hint`give a key or a prefix that this user may ${isWrite ? 'write' : 'read'}: ${listSome(names, MAX_LISTED)}`;
  return withDetails(error, [...error.details, fix]);
}
