import { bool, credentialFile, duration, onlyOnce } from '../flags/index.ts';

/** The flag of commands that open a database file. All etcdutl commands accept it. */
export const lockFlags = {
  timeout: duration('10s', 'how long to wait for the lock of a database file (0: no limit)'),
} as const;

/** The flag of every command that reads a snapshot. The command finds its keys in `context.identity`. */
export const identityFlag = {
  identity: {
    ...credentialFile('key file from age-keygen that opens encrypted snapshots', { empty: 'refused' }),
    join: onlyOnce,
  },
} as const;

/** The flags of commands that read keys from a database file. */
export const keyFileFlags = {
  ...lockFlags,
  ...identityFlag,
  skipHashCheck: bool(false, 'read a snapshot even if its digest differs; its keys and values may then be wrong'),
} as const;

/** Converts `--timeout` to a lock timeout: 0 means no limit. */
export const lockTimeoutMs = (timeoutMs: number): number => (timeoutMs === 0 ? Number.POSITIVE_INFINITY : timeoutMs);
