import { atLeast, hint, inputLimits, messageOf, parseInt64, readLimited } from '../../../base/index.ts';
import { ClientError, hasReason } from '../../../client/index.ts';
import type { Condition } from '../../../operations/key-edits/index.ts';
import type { Init, PutRequest } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, withDetails } from '../../errors/errors.ts';
import { bool, filePath, type FlagValues, string } from '../../flags/index.ts';
import { ttlFlag } from '../../flags/seconds.ts';
import { decimalIdHint } from '../../command-parts/arguments.ts';
import { conditionFlags, conditionOf } from '../../command-parts/conditions.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { showsRemarks } from '../../io/audience.ts';
import { putWithTtl } from './with-ttl.ts';

export const putFlags = {
  lease: string('0', 'lease ID (in hexadecimal) to attach to the key', { completes: 'leases', empty: 'invalid' }),
  prevKv: bool(false, 'print the previous key-value pair'),
  ignoreValue: bool(false, 'keep the current value of the key'),
  ignoreLease: bool(false, 'keep the current lease of the key'),
} as const;

type PutFlags = FlagValues<typeof putFlags>;

export interface PutOptions extends Omit<PutFlags, 'lease'> {
  readonly key: string;
  /** Undefined: read the value from stdin. */
  readonly value: string | undefined;
  readonly lease: bigint;
}

const needsValue = 'put command needs 1 argument and input from stdin or 2 arguments';

/** Validates the arguments of `put` in etcdctl's order. Also used for `put` lines in txn. */
export function putOptions(flags: PutFlags, args: readonly string[]): PutOptions {
  const [key, value] = args;
  if (key === undefined) throw badArgs(needsValue);
  if (flags.ignoreValue && args.length > 1)
    throw badArgs("put command needs only 1 argument when 'ignore-value' is set");
  return { ...flags, key, value: flags.ignoreValue ? '' : value, lease: leaseId(flags.lease) };
}

function leaseId(text: string): bigint {
  try {
    return parseInt64(text, 16);
  } catch (error) {
    throw badArgs(`bad lease ID (${messageOf(error)}), expecting ID in Hex`, decimalIdHint(text));
  }
}

/** Builds the request from validated options. `value` is used if there is no value argument. */
export function putRequest(options: PutOptions, value: Uint8Array): Init<PutRequest> {
  return {
    key: keyBytes(options.key),
    value: options.value === undefined ? value : keyBytes(options.value),
    lease: options.lease,
    prev_kv: options.prevKv,
    ignore_value: options.ignoreValue,
    ignore_lease: options.ignoreLease,
  };
}

interface Options extends PutOptions {
  readonly encryptionConfig: string;
  /** 0 if the key gets no new lease. */
  readonly ttlSeconds: number;
  readonly condition: Condition | undefined;
  /** With a condition, the key keeps its lease unless the command line gives it another lease. */
  readonly keepsLease: boolean;
  readonly dryRun: boolean;
}

function ttlOf({ ttl }: { readonly ttl: number }, given: ReadonlySet<string>): number {
  if (given.has('ttl') && ttl <= 0) throw badArgs('--ttl must be 1 second or more');
  if (given.has('ttl') && (given.has('lease') || given.has('ignoreLease')))
    throw badArgs('--ttl gives the key a new lease, so it cannot be combined with --lease or --ignore-lease');
  return ttl;
}

function checkedCondition(flags: Parameters<typeof conditionOf>[0] & PutFlags, given: ReadonlySet<string>) {
  const condition = conditionOf(flags, given);
  if (condition !== undefined && flags.ignoreLease && given.has('lease'))
    throw badArgs('--lease cannot be combined with --ignore-lease');
  return condition;
}

async function run(context: Context, options: Options): Promise<void> {
  const value = options.value === undefined ? await valueFromStdin(context) : keyBytes(options.value);
  if (options.encryptionConfig !== '' || mayBeKubernetes(options.key, value)) {
    const { checkObject } = await import('./check.ts');
    await checkObject(context, keyBytes(options.key), value, options.encryptionConfig);
  }
  const request = putRequest(options, value);
  if (options.condition !== undefined || options.dryRun) {
    const { putAfterReading } = await import('./conditional.ts');
    return putAfterReading(context, request, options);
  }
  const { kv } = await context.client();
  if (options.ttlSeconds === 0) {
    const written = kv.put(request, context.bounds);
    return context.print.put(await written.catch((error: unknown) => explainLease(error, options.lease)));
  }
  await putWithTtl(context, options.ttlSeconds, (lease) => kv.put({ ...request, lease }, context.freshBounds()));
}

/** The IDs that etcd generates are long, so a short decimal number was probably meant as a time. */
function explainLease(error: unknown, lease: bigint): never {
  const typed = lease.toString(16);
  if (!(error instanceof ClientError) || !hasReason(error.message, 'lease-not-found') || !/^\d{1,8}$/.test(typed))
    throw error;
  const fix = hint`--lease takes the ID of a lease. To delete the key after ${typed} seconds, use --ttl=${typed}`;
  throw withDetails(error, [...error.details, fix]);
}

/** A cheap check for Kubernetes keys and values, so that ordinary puts do not load the Kubernetes decoders. */
const mayBeKubernetes = (key: string, value: Uint8Array): boolean =>
  /^\/(registry|kubernetes\.io|openshift\.io)\//.test(key) || Buffer.from(value.subarray(0, 3)).toString() === 'k8s';

async function valueFromStdin(context: Context): Promise<Uint8Array> {
  if (context.io.stdin.isTty && showsRemarks(context))
    context.report('reading the value from the terminal; end it with Ctrl-D');
  const limit = atLeast(inputLimits.value, context.settings.client.maxRequestBytes);
  const value = await readLimited(context.io.stdin, limit);
  if (value.length === 0) throw badArgs(needsValue);
  return value;
}

export const command = defineCommand({
  usage: '<key> <value> (<value> can also be given from stdin)',
  completions: 'keys',
  flags: {
    ...putFlags,
    ttl: ttlFlag('let the key expire after this time, such as 60 (seconds) or 10m'),
    ifAbsent: bool(false, 'require that the key does not exist, or exit with 8'),
    ...conditionFlags,
    dryRun: bool(false, 'check the condition, but write nothing'),
    encryptionConfig: filePath(
      'write an encrypted Kubernetes object only if this EncryptionConfiguration decrypts it',
      { empty: 'ignored' },
    ),
  },
  takesKey: true,
  mutatesCluster: ({ dryRun }) => !dryRun,
  onlyReports: ({ dryRun, prevKv }) => !dryRun && !prevKv,
  prints: () => ['put'],
  options: (flags, { args, given }): Options => ({
    ...flags,
    ...putOptions(flags, args),
    ttlSeconds: ttlOf(flags, given),
    condition: checkedCondition(flags, given),
    keepsLease: !given.has('lease'),
  }),
  run,
});
