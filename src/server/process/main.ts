import { writeSync } from 'node:fs';
import process from 'node:process';
import { UsageError } from '../../base/go/flag.ts';
import { adviceText, messageText } from '../../base/advice/render.ts';
import {
  advice,
  attempt,
  etcdutl,
  type FileSystem,
  hint,
  inputLimits,
  isError,
  type LogEvent,
  type LogSink,
  messageOf,
  readLimitedFile,
  systemClock,
} from '../../base/index.ts';
import { withoutKeyText } from '../../base/text/key-text.ts';
import { MemberRemovedError, MemberStartError, SERVER_VERSION } from '../member/index.ts';
import { SettingsError } from './check-settings.ts';
import { configure } from './configure.ts';
import { ClosedSetError, hintOf } from './flags/hints.ts';
import { parseCommandLine } from './flags/command-line.ts';
import { ConfigFileError } from './flags/config-file.ts';
import { configText } from './flags/config-text.ts';
import { EnvironmentError } from './flags/environment.ts';
import { helpText, USAGE } from './help.ts';
import { openOutputs } from './log/outputs.ts';
import { zapLogger } from './log/zap-json.ts';
import { notifyReady } from './service/notify.ts';
import { type RunningServer, startServer } from './server.ts';
import type { ServerSettings } from './settings.ts';

const VERSION_TEXT = `etcd Version: ${SERVER_VERSION}
Git SHA: Not provided
Go Version: node ${process.version}
Go OS/Arch: ${process.platform === 'win32' ? 'windows' : process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}
`;

const toStderr = (text: string): void => void attempt(() => writeSync(2, text));

const wallMs = (): number => systemClock.wallMs();

/** The logger until the log settings are known. */
const earlyLog = zapLogger({ level: 'info', format: 'json', write: toStderr, wallMs });

/**
 * Runs the server with its command-line arguments. Exits with 2 if the command line is invalid, and with 1 for other
 * errors.
 * @param disk the file system that contains the data directory
 */
export async function main(args: readonly string[], disk?: FileSystem): Promise<void> {
  const settled = settle(args);
  if (settled === undefined) return;
  const { settings, log } = settled;
  let server: RunningServer;
  try {
    server = await startServer(settings, log, disk);
  } catch (error) {
    log(failureOf(error, settings));
    return exit(1);
  }
  const whenSignalled = signalled();
  void notifyReady(log);
  const ended = await Promise.race([server.whenEnded, whenSignalled]);
  if (typeof ended === 'string') {
    log({ level: 'info', message: 'received signal; shutting down', fields: { signal: ended } });
    await server.stop();
    return exitBySignal(ended);
  }
  log({ level: 'error', message: 'member stopped', fields: { error: ended.message } });
  await server.stop();
  exit(ended instanceof MemberRemovedError ? 0 : 1);
}

function errorFields(error: unknown): { readonly error: string; readonly hint?: string } {
  const hint = hintOf(error);
  return { error: messageOf(error), ...(hint !== undefined && { hint }) };
}

/** Returns the log event for a failed start, with etcd's message. */
function failureOf(
  error: unknown,
  { dataDir, walDir }: { readonly dataDir: string; readonly walDir?: string },
): LogEvent {
  const fields = errorFields(error);
  const isMistyped = error instanceof MemberStartError && error.code === 'peerUrls';
  if (isMistyped) return { level: 'warn', message: 'failed to start', fields };
  const isDamage = isError(error) && ['BboltError', 'WalError'].includes(error.name);
  const hint = advice`to see what can be done: ${etcdutl`inspect ${dataDir} ${{ walDir: walDir || undefined }}`}`;
  return {
    level: 'fatal',
    message: 'discovery failed',
    fields: isDamage ? { ...fields, hint: adviceText(hint, {}) } : fields,
  };
}

interface Settled {
  readonly settings: ServerSettings;
  readonly log: LogSink;
}

/** Returns the settings and the logger, or undefined if the process should exit now. */
function settle(args: readonly string[]): Settled | undefined {
  try {
    const commandLine = parseCommandLine(args);
    if (commandLine.wantsHelp) return print(helpText());
    if (commandLine.stray !== undefined) throw new SettingsError(`"${commandLine.stray}" is not a valid flag`);
    if (commandLine.wantsVersion) return print(VERSION_TEXT);
    const { settings, notes } = configure({ commandLine, env: process.env, readFile });
    earlyLog({ level: 'info', message: 'Running: ', fields: { args: ['etcd', ...args.map(withoutSecret)] } });
    const log = openLog(settings);
    for (const note of notes) log(note);
    return { settings, log };
  } catch (error) {
    if (error instanceof UsageError) {
      const fix = hintOf(error);
      const hints = fix === undefined ? [] : [messageText(hint`${fix}`, {})];
      toStderr([error.message, ...hints, USAGE, ''].join('\n'));
      return exit(2);
    }
    if ([SettingsError, ClosedSetError, ConfigFileError, EnvironmentError].some((kind) => error instanceof kind)) {
      earlyLog({ level: 'info', message: 'Running: ', fields: { args: ['etcd', ...args.map(withoutSecret)] } });
    }
    earlyLog({ level: 'warn', message: 'failed to verify flags', fields: errorFields(error) });
    return exit(1);
  }
}

const readFile = (path: string): string => configText(readLimitedFile(path, inputLimits.configFile));

function print(text: string): undefined {
  writeSync(1, text);
  return exit(0);
}

const withoutSecret = (word: string): string =>
  word
    .replace(/^(--?discovery-(?:password|user)=).*/, '$1******')
    .replace(/^(--?\w[\w-]*=|)(.*)/s, (_, flag: string, value: string) => flag + withoutKeyText(value));

function exit(code: number): undefined {
  process.exitCode = code;
  return undefined;
}

function openLog({ logOutputs, logRotation, logFormat, logLevel }: ServerSettings): LogSink {
  const write = openOutputs(logOutputs, logRotation, wallMs);
  return zapLogger({ level: logLevel, format: logFormat === 'console' ? 'console' : 'json', write, wallMs });
}

function signalled(): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    // Further signals are ignored, because the server is already stopping and must finish the calls in progress.
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => resolve(signal));
  });
}

/**
 * Terminates the process with the signal, so that the parent process sees why it ended. As PID 1 in a container, the
 * process exits with 0 instead.
 */
function exitBySignal(signal: NodeJS.Signals): void {
  if (process.pid === 1) process.exit(0);
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
  // Keep the process alive until the signal is delivered.
  setInterval(() => undefined, 1_000);
}
