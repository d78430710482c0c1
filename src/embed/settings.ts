import { checkOptions, LARGEST_SIZE } from './check-options.ts';
import type { Series } from './emulation.ts';
import { type ClusterOptions, StartError, type Storage } from './options.ts';
import type { LogSink } from '../base/index.ts';
import { IMITATED_SERIES } from '../base/etcd/releases.ts';

/** The validated options, with defaults filled in. */
export interface Settings {
  readonly size: number;
  readonly names: readonly string[];
  readonly storage: Storage;
  readonly dataDir: string | undefined;
  /** The root password if authentication is enabled; an empty string means that one is generated. */
  readonly rootPassword: string | undefined;
  /** See `MemberOptions.unsavedPassword`. */
  readonly unsavedPassword?: string | undefined;
  /** Undefined for no listener. */
  readonly listen: ListenSettings | undefined;
  readonly clock: 'system' | 'virtual';
  readonly seed: number;
  /** The release of etcd that the members emulate. */
  readonly series: Series;
  readonly log: LogSink;
  readonly startTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  /** The election timeout in heartbeats. */
  readonly electionTicks: number;
  readonly limits: Limits;
}

export interface ListenSettings {
  readonly host: string;
  readonly port: number;
  /** True if the user chose the address, which means that other processes will connect to the cluster. */
  readonly isForOthers: boolean;
  /** True if the user chose the host, which the endpoints then have as it was written. */
  readonly isHostChosen: boolean;
}

/** Options that are passed to the members unchanged. */
export type Limits = { readonly [Name in keyof LimitOptions]?: NonNullable<LimitOptions[Name]> };

type LimitOptions = Pick<
  ClusterOptions,
  | 'snapshotCount'
  | 'snapshotCatchUpEntries'
  | 'quotaBytes'
  | 'maxRequestBytes'
  | 'maxTxnOps'
  | 'authToken'
  | 'bcryptCost'
  | 'watchProgressIntervalMs'
  | 'watchQueueResponses'
>;

const LARGEST_PORT = 65_535;
const LEAST_BCRYPT_COST = 4;
/** etcd requires an election timeout of at least 5 heartbeat intervals and at most 50 seconds. */
const HEARTBEATS_PER_ELECTION = 5;
const LONGEST_ELECTION_MS = 50_000;

/**
 * @param randomSeed the seed to use if the options have none
 * @throws StartError that names the invalid option
 */
export function settingsOf(options: ClusterOptions, randomSeed: number): Settings {
  checkOptions(options);
  const {
    size = options.names?.length ?? 1,
    heartbeatMs = 100,
    electionTimeoutMs = 1000,
    storage = 'memory',
    dataDir,
  } = options;
  if (size < 1 || size > LARGEST_SIZE) throw new StartError(`a cluster has 1 to ${LARGEST_SIZE} members, not ${size}`);
  if (dataDir !== undefined && storage === 'memory') throw new StartError("dataDir requires storage: 'disk'");
  checkTimes(heartbeatMs, electionTimeoutMs);
  return {
    size,
    names: namesOf(options.names, size),
    storage,
    dataDir,
    rootPassword: rootPasswordOf(options.auth ?? false),
    listen: listenOf(options.listen ?? true, size),
    clock: options.clock ?? 'system',
    seed: options.seed ?? randomSeed,
    series: options.emulatedVersion ?? IMITATED_SERIES,
    log: options.log ?? (() => undefined),
    startTimeoutMs: options.startTimeoutMs ?? 10_000,
    heartbeatMs,
    electionTimeoutMs,
    electionTicks: Math.max(1, Math.round(electionTimeoutMs / heartbeatMs)),
    limits: { ...given(options), bcryptCost: options.bcryptCost ?? LEAST_BCRYPT_COST },
  };
}

function namesOf(names: readonly string[] | undefined, size: number): readonly string[] {
  if (names === undefined) return Array.from({ length: size }, (_, index) => `m${index + 1}`);
  if (names.length !== size) throw new StartError(`there are ${names.length} names for ${size} members`);
  if (new Set(names).size !== size) throw new StartError(`two members have the same name: ${names.join(', ')}`);
  const bad = names.find((name) => !isName(name));
  if (bad !== undefined) throw new StartError(`${NAME_RULE}, not ${JSON.stringify(bad)}`);
  return names;
}

/** Whether a member name is valid. The name becomes part of a host name in the peer URL, and of a directory path. */
export const isName = (name: string): boolean => /^[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/.test(name);
export const NAME_RULE = 'a member name must consist of at most 63 letters, digits and hyphens';

function checkTimes(heartbeatMs: number, electionTimeoutMs: number): void {
  if (!(electionTimeoutMs >= HEARTBEATS_PER_ELECTION * heartbeatMs)) {
    throw new StartError(
      `electionTimeoutMs (${electionTimeoutMs}) must be at least ${HEARTBEATS_PER_ELECTION} times heartbeatMs (${heartbeatMs})`,
    );
  }
  if (electionTimeoutMs > LONGEST_ELECTION_MS) {
    throw new StartError(`electionTimeoutMs must be at most ${LONGEST_ELECTION_MS}, not ${electionTimeoutMs}`);
  }
}

function rootPasswordOf(auth: NonNullable<ClusterOptions['auth']>): string | undefined {
  if (typeof auth === 'boolean') return auth ? '' : undefined;
  if (auth.rootPassword === '') throw new StartError('auth.rootPassword is empty');
  return auth.rootPassword;
}

function listenOf(listen: NonNullable<ClusterOptions['listen']>, size: number): Settings['listen'] {
  if (listen === false) return undefined;
  const { host, port = 0 } = listen === true ? {} : listen;
  if (!Number.isInteger(port) || port < 0 || (port > 0 && port + size - 1 > LARGEST_PORT)) {
    throw new StartError(`invalid listen.port ${port}: must be 0 to ${LARGEST_PORT - size + 1}`);
  }
  return { host: host ?? '127.0.0.1', port, isForOthers: listen !== true, isHostChosen: host !== undefined };
}

const LIMIT_NAMES = [
  'snapshotCount',
  'snapshotCatchUpEntries',
  'quotaBytes',
  'maxRequestBytes',
  'maxTxnOps',
  'authToken',
  'watchProgressIntervalMs',
  'watchQueueResponses',
] as const;

const given = (options: ClusterOptions): Limits =>
  Object.fromEntries(LIMIT_NAMES.filter((name) => options[name] !== undefined).map((name) => [name, options[name]]));
