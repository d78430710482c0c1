/** The exit codes of etcdctl (etcd's pkg/cobrautl). Scripts depend on them. */
export const ExitCode = {
  Success: 0,
  /** An RPC failed, a flag or command is unknown, an endpoint is unhealthy. */
  Error: 1,
  /** The client could not be created: no endpoints, wrong password. */
  BadConnection: 2,
  /** Input from stdin is invalid (txn, watch -i). */
  InvalidInput: 3,
  /** An unsupported output format, sort order or other option value. */
  BadFeature: 4,
  /** The server cancelled a watch, or a snapshot could not be saved. */
  Interrupted: 5,
  /** In etcdctl 3.3, a snapshot or a restored directory could not be written. */
  Io: 6,
  /** `salvage` wrote a snapshot whose values could not be verified by a checksum. */
  Unverified: 6,
  /** `salvage` wrote a snapshot that may differ from the member's original data. */
  Doubtful: 7,
  /** A condition, such as `put --if-absent` or `get --must-exist`, was false, or a comparison has found differences. Nothing was changed. */
  ConditionFalse: 8,
  /** `lock` has given up waiting. It is EX_TEMPFAIL of sysexits.h, which the command that it runs is unlikely to use. */
  LockHeld: 75,
  /** Missing, extra or conflicting arguments. */
  BadArgs: 128,
} as const;

export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

/** The exit codes that a shell reports for a process killed by a signal: 128 plus the signal number. */
export const interruptExitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/** The exit code of a command that stopped because `interrupted` was aborted (see Io.interrupts). */
export const interruptExitCode = ({ reason }: AbortSignal): number =>
  interruptExitCodes[(['SIGHUP', 'SIGTERM'] as const).find((name) => name === reason) ?? 'SIGINT'];
