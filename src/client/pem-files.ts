import { InputLimitError } from '../base/index.ts';
import { ClientError, type Explanation } from './errors.ts';
import { type ForeignFormat, readForeignPem } from './foreign-pem.ts';
import { readTlsFile } from './tls-file.ts';

/** The messages of Go's os package for the errors of opening a file. */
const systemWords: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  ENOTDIR: 'not a directory',
  EISDIR: 'is a directory',
  ELOOP: 'too many levels of symbolic links',
  ENAMETOOLONG: 'file name too long',
};

const wantedBy = { '--cert': 'certificate', '--key': 'key', '--cacert': 'authorities' } as const;

export interface PemFile {
  readonly pem: Uint8Array;
  /** Set if the file is not PEM but has a known format that can be converted. */
  readonly foreign?: ForeignFormat;
}

/** Reads a file with certificates or a key, and converts its content to PEM text if possible. */
export function readPem(file: string, flag: keyof typeof wantedBy): PemFile {
  const bytes = read(file, flag);
  const found = readForeignPem(bytes, wantedBy[flag]);
  if (found === undefined || found instanceof Uint8Array) return { pem: found ?? bytes };
  return { pem: bytes, foreign: { ...found, command: found.command.replace('FILE', file) } };
}

function read(file: string, flag: string): Buffer {
  try {
    return readTlsFile(file);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    const verb = code === 'EISDIR' ? 'read' : 'open';
    const words = systemWords[code] ?? String(error);
    throw unusable(
      error instanceof InputLimitError ? error.message : `${verb} ${file}: ${words}`,
      { cause: `the file of ${flag} cannot be read`, hint: `check ${flag}` },
      error,
    );
  }
}

/** Creates the error for an unusable file, with the message of Go's etcdctl and an explanation. */
export const unusable = (message: string, explanation: Explanation, cause?: unknown): ClientError =>
  new ClientError('config', message, { explanations: [explanation], cause });
