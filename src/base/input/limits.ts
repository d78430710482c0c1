/** How large each input from users may be. docs/reference/limits.md lists the limits. */
const KIB = 1024;
const MIB = 1024 * KIB;
const GIB = 1024 * MIB;

export interface InputLimit {
  /** How the error message names the input, such as "the password". */
  readonly name: string;
  readonly maxBytes: number;
}

export const inputLimits = {
  value: { name: 'the value on stdin', maxBytes: 16 * MIB },
  transaction: { name: 'the transaction', maxBytes: 16 * MIB },
  watchLine: { name: 'a watch request line', maxBytes: 4 * MIB },
  password: { name: 'the password', maxBytes: 64 * KIB },
  answer: { name: 'the answer', maxBytes: 64 * KIB },
  pastedText: { name: 'the text', maxBytes: 64 * KIB },
  tlsFile: { name: 'the file', maxBytes: 4 * MIB },
  revocationList: { name: 'the file', maxBytes: 16 * MIB },
  configFile: { name: 'the file', maxBytes: MIB },
  expandedVariables: { name: 'the text of the expanded variables', maxBytes: MIB },
  kubectlOutput: { name: 'the output', maxBytes: 64 * MIB },
  systemToolOutput: { name: 'the output', maxBytes: 32 * MIB },
  logEnd: { name: 'the end of a log', maxBytes: 4 * MIB },
  program: { name: "etcd's program", maxBytes: 64 * MIB },
  exportHeader: { name: 'the first line', maxBytes: MIB },
  exportLine: { name: 'the line', maxBytes: 32 * MIB },
  dumpHeader: { name: 'the text around the keys', maxBytes: MIB },
  export: { name: 'the export', maxBytes: 64 * GIB },
  unpacked: { name: 'the unpacked content', maxBytes: 64 * GIB },
  log: { name: 'the log', maxBytes: 4 * GIB },
  mapping: { name: 'the file', maxBytes: 64 * MIB },
  testData: { name: 'the file', maxBytes: 64 * MIB },
  testSnapshot: { name: 'the snapshot', maxBytes: 2 * GIB },
} as const satisfies Record<string, InputLimit>;

/** Returns a copy of an input limit that allows at least `bytes` bytes. */
export const atLeast = ({ name, maxBytes }: InputLimit, bytes: number): InputLimit => ({
  name,
  maxBytes: Math.max(maxBytes, bytes),
});

export class InputLimitError extends Error {
  override readonly name = 'InputLimitError';

  /** @param path the file, if the caller's own message does not name it */
  constructor({ name, maxBytes }: InputLimit, path?: string) {
    super(`${path === undefined ? '' : `read ${path}: `}${name} is larger than ${formatLimit(maxBytes)}`);
  }
}

function formatLimit(bytes: number): string {
  if (bytes % GIB === 0) return `${bytes / GIB} GiB`;
  if (bytes % MIB === 0) return `${bytes / MIB} MiB`;
  return bytes % KIB === 0 ? `${bytes / KIB} KiB` : `${bytes} bytes`;
}

/** @throws InputLimitError */
export function checkLimit(bytes: number, limit: InputLimit, path?: string): void {
  if (bytes > limit.maxBytes) throw new InputLimitError(limit, path);
}
