import { inspect, types } from 'node:util';
import { type ClusterOptions, StartError } from './options.ts';
import { emulatedSeries } from '../base/etcd/releases.ts';

/** The values that an option accepts: a description for error messages, and a function that tests a value. */
interface Rule {
  readonly takes: string;
  readonly allows: (value: unknown) => boolean;
}

const isInteger = (value: unknown): value is number => Number.isSafeInteger(value);

/**
 * Accepts plain objects only, because a Map, URL or Promise would be read as an empty object. Compares the `toString`
 * tag instead of the prototype, because each jest test has its own `Object`.
 */
const isRecord = (value: unknown): boolean =>
  ['[object Object]', '[object Module]'].includes(Object.prototype.toString.call(value));

const oneOf = (...values: readonly unknown[]): Rule => ({
  takes: values.map((value) => (typeof value === 'string' ? `'${value}'` : String(value))).join(' or '),
  allows: (value) => values.includes(value),
});
const whole = (unit: string, from: number): Rule => ({
  takes: `a whole number of ${unit}, at least ${from}`,
  allows: (value) => isInteger(value) && value >= from,
});
const milliseconds: Rule = {
  takes: 'a number of milliseconds above 0',
  allows: (value) => typeof value === 'number' && value > 0 && value < Number.POSITIVE_INFINITY,
};
const text: Rule = { takes: 'a string', allows: (value) => typeof value === 'string' && value !== '' };

const hasOnly = (value: unknown, names: Readonly<Record<string, string>>): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.entries(value).every(([name, part]) => part === undefined || typeof part === names[name]);

const hasPems = (value: unknown, names: readonly string[]): boolean =>
  typeof value === 'object' &&
  Object.entries(Object(value)).every(
    ([name, pem]) => names.includes(name) && (pem === undefined || typeof pem === 'string' || ArrayBuffer.isView(pem)),
  );

export const LARGEST_SIZE = 9;

const rules: Readonly<Record<keyof ClusterOptions, Rule>> = {
  size: {
    takes: `a number of members from 1 to ${LARGEST_SIZE}`,
    allows: (value) => isInteger(value) && value >= 1 && value <= LARGEST_SIZE,
  },
  names: {
    takes: 'an array of strings',
    allows: (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
  },
  storage: oneOf('memory', 'disk'),
  dataDir: text,
  data: {
    takes: 'an object of keys and values, the path of a YAML, JSON or snapshot file, or the bytes of a snapshot',
    allows: (value) => (typeof value === 'string' ? value !== '' : types.isUint8Array(value) || isRecord(value)),
  },
  fromPrefix: { takes: 'a string', allows: (value) => typeof value === 'string' },
  toPrefix: { takes: 'a string', allows: (value) => typeof value === 'string' },
  flatten: { takes: 'true or false', allows: (value) => typeof value === 'boolean' },
  tls: {
    takes: 'true, false or { ca, cert, key, client: false | { cert, key } }, each PEM or a path',
    allows(value) {
      if (typeof value !== 'object' || value === null) return typeof value === 'boolean';
      const { client, ...own } = Object(value);
      return hasPems(own, ['ca', 'cert', 'key']) && (!client || hasPems(client, ['cert', 'key']));
    },
  },
  auth: {
    takes: 'true, false or { rootPassword: string }',
    allows: (value) =>
      typeof value === 'boolean' ||
      (hasOnly(value, { rootPassword: 'string' }) && Object(value).rootPassword !== undefined),
  },
  listen: {
    takes: 'true, false or { host: string, port: number }',
    allows: (value) => typeof value === 'boolean' || hasOnly(value, { host: 'string', port: 'number' }),
  },
  clock: oneOf('system', 'virtual'),
  seed: { takes: 'a number', allows: (value) => typeof value === 'number' && Number.isFinite(value) },
  emulatedVersion: oneOf(...emulatedSeries()),
  log: { takes: 'a function', allows: (value) => typeof value === 'function' },
  startTimeoutMs: milliseconds,
  heartbeatMs: milliseconds,
  electionTimeoutMs: milliseconds,
  snapshotCount: whole('log entries', 1),
  snapshotCatchUpEntries: whole('log entries', 0),
  quotaBytes: { takes: 'a whole number of bytes (0: 2 GiB; below 0: no limit)', allows: isInteger },
  maxRequestBytes: whole('bytes', 1),
  maxTxnOps: whole('operations', 1),
  authToken: text,
  bcryptCost: whole('rounds', 1),
  watchProgressIntervalMs: milliseconds,
  watchQueueResponses: whole('responses', 1),
};

/**
 * Checks the names and types of the options, which JavaScript callers can get wrong.
 * @throws StartError that names the option and the values it accepts
 */
export function checkOptions(options: ClusterOptions): void {
  for (const [name, value] of Object.entries(options)) {
    const rule = Object.entries(rules).find(([known]) => known === name)?.[1];
    if (rule === undefined) throw new StartError(`unknown option ${name}; the options are ${namesInOrder}`);
    // Passwords and private keys must not appear in an error message.
    const given =
      name === 'auth' || (name === 'tls' && typeof value === 'object')
        ? ''
        : `, not ${inspect(value, { breakLength: Number.POSITIVE_INFINITY })}`;
    if (value !== undefined && !rule.allows(value)) throw new StartError(`${name} must be ${rule.takes}${given}`);
  }
}

const namesInOrder = Object.keys(rules).toSorted().join(', ');
