import { hint } from '../../base/index.ts';
import { wantsColor } from '../io/colors.ts';
import { prefixFlag } from '../command-parts/arguments.ts';
import { keyBytes } from '../command-parts/ranges.ts';
import { readEncryptionConfig } from '../command-parts/values/encryption-config.ts';
import { valueFlags } from '../command-parts/values/flags.ts';
import { badArgs } from '../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../errors/exit-codes.ts';
import { freeText, int64 } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import type { Run } from '../io/run.ts';
import { callerFiles } from '../process/sudo.ts';
import { browse } from './browser.ts';
import type { Source } from './source.ts';

/** The flags of `browse` and `snapshot browse`. */
export const browserFlags = {
  delimiter: freeText('/', 'separator between the levels of a key', { empty: 'meaningful' }),
  ...prefixFlag,
  rev: int64(0n, 'browse the keys as of this revision, including those deleted since'),
  encryptionConfig: valueFlags.encryptionConfig,
} as const;

/** @throws {CliError} exit code 128 unless stdin and stdout are a terminal that can move its cursor */
export function requireTerminal({ stdin, stdout, env }: Io): void {
  if (stdin.isTty && stdout.isTty && env['TERM'] !== 'dumb') return;
  throw badArgs('browse needs a terminal', [hint`use ssh -t or kubectl exec -it; in scripts, use ls, get and history`]);
}

/** Runs the browser, and returns the exit code. */
export async function startBrowser(
  { io, adviser }: Run,
  source: Source,
  options: { readonly prefix: string; readonly encryptionConfig: string },
): Promise<number> {
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const signal = io.interrupts();
  await browse(source, {
    adviceText: adviser.text,
    prefix: keyBytes(options.prefix),
    encryption,
    encryptionConfig: encryption && options.encryptionConfig,
    files: callerFiles(io),
    hasColor: wantsColor(io.stdout, io.env),
    signal,
  });
  return signal.aborted ? interruptExitCode(signal) : ExitCode.Success;
}
