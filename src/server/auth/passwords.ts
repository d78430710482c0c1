import { compare, compareSync, genSalt, genSaltSync, getRounds, hash, hashSync } from 'bcryptjs';
import { oneAtATime, utf8Decode, utf8Encode } from '../../base/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';

/** The bcrypt cost that etcd uses if the configured cost is invalid. */
const DEFAULT_COST = 10;
const MIN_COST = 4;
const MAX_COST = 31;

/** bcrypt ignores the bytes of a password beyond this length. */
const MAX_PASSWORD_BYTES = 72;

/** The usual form of a bcrypt hash: version, cost, salt and hash. */
const HASH = /^\$2[aby]\$(?:0[4-9]|[12]\d|3[01])\$[./A-Za-z0-9]{53}$/;

export const bcryptCostOr = (cost: number | undefined): number =>
  cost !== undefined && Number.isInteger(cost) && cost >= MIN_COST && cost <= MAX_COST ? cost : DEFAULT_COST;

/**
 * Hashes a password like Go's bcrypt.
 * @returns the string `$2a$…` that etcd stores, encoded in base64 as in etcd's requests
 * @throws passwordTooLong
 */
export async function hashPassword(password: string, cost: number): Promise<string> {
  checkLength(password);
  return base64(await inTurn(async () => await hash(password, asGo(await genSalt(cost)))));
}

/**
 * Whether the password matches the stored hash. Returns false if the stored value is not a hash, such as the empty
 * value of a user without a password.
 */
export async function isPassword(password: string, stored: Uint8Array): Promise<boolean> {
  const hashed = utf8Decode(stored);
  if (!HASH.test(hashed)) return false;
  // The lowest cost is the default of embedded clusters, and takes about 2 ms. In the queue, each check would also wait
  // for two turns of the event loop, so that a burst of logins to a busy server would take seconds.
  if (getRounds(hashed) === MIN_COST) return compareSync(password, hashed);
  return await inTurn(async () => await compare(password, hashed));
}

/**
 * Runs bcrypt computations one after another, across all members in this process. Each computation blocks the event
 * loop for up to 100 ms at a time. If they ran concurrently, a few logins could delay a leader's heartbeats long enough
 * to cause an election.
 */
const inTurn = oneAtATime();

/**
 * Returns the password hash to store when a request is applied.
 * @throws noPasswordUser (with etcd's message) if the hash is not base64
 */
export function storedPassword(
  request: { readonly password: string; readonly hashedPassword: string },
  cost: number,
): Uint8Array {
  const { password, hashedPassword } = request;
  if (password !== '' && hashedPassword === '') {
    // A log entry with a plain password was written by etcd before 3.5. In those releases, each member hashes the
    // password with its own salt when it applies the entry.
    checkLength(password);
    return utf8Encode(hashSync(password, asGo(genSaltSync(cost))));
  }
  const text = hashedPassword.replaceAll(/[\r\n]/g, '');
  if (!/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text)) throw etcdErrors.noPasswordUser();
  return Buffer.from(text, 'base64');
}

function checkLength(password: string): void {
  if (utf8Encode(password).length > MAX_PASSWORD_BYTES) throw etcdErrors.passwordTooLong();
}

/**
 * Replaces the bcrypt version prefix `$2b$` with `$2a$`, which Go's bcrypt writes. Both prefixes mean the same
 * algorithm here.
 */
const asGo = (salt: string): string => salt.replace(/^\$2b\$/, '$2a$');

const base64 = (text: string): string => Buffer.from(text).toString('base64');
