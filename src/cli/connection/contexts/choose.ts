import { isAbsolute, join } from 'node:path';
import {
  attempt,
  decodeSavedText,
  fileError,
  FileError,
  hint,
  inputLimits,
  isPresent,
  readLimitedFile,
} from '../../../base/index.ts';
import { homeDirectory, variableName } from '../environment.ts';
import { withDetails } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import type { SettingsSource } from '../settings.ts';
import { accessFlags, targetFlags } from './connection.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Whether a flag's variable is set, and can turn a context off. A password only completes a login, so it cannot. */
export const hasSelectingVariable = (env: Environment, flag: string): boolean =>
  flag !== 'password' && Boolean(env[variableName(flag)]);

/**
 * Returns the name of the context that a command line uses, or an empty string for none. If a connection flag or
 * variable is set without `--context`, no context is used. Mixing such a setting with the current context could send
 * one cluster's credentials to another cluster.
 * @param typed the flags on the command line, with their values
 */
export function chooseContext(env: Environment, typed: ReadonlyMap<string, unknown>): string {
  if (typed.has('context')) return String(typed.get('context'));
  if (setsAny(accessFlags, env, typed)) return '';
  return env['ETCDCTL_CONTEXT'] ?? readingContexts(() => currentContext(env));
}

/** Whether any of the flags is on the command line, or is set by its variable. */
function setsAny(flags: readonly string[], env: Environment, given: Pick<ReadonlySet<string>, 'has'>): boolean {
  return flags.some((flag) => given.has(flag) || hasSelectingVariable(env, flag));
}

/**
 * Runs `read`. If it cannot read the files, as on a dead mount, the command must stop, because a context may select or
 * protect a cluster. The error then shows the way on.
 */
export function readingContexts<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const fix = hint`to go on without contexts and their protection, add --context="" or set ETCDCTL_CONTEXT="". Only flags and variables then select the cluster`;
    throw withDetails(error, [fix]);
  }
}

/** Whether the user has turned contexts off with an empty name, if a command uses no context. */
export const declinesContexts = (env: Environment, given: ReadonlySet<string>): boolean =>
  given.has('context') || env['ETCDCTL_CONTEXT'] === '';

/** Returns the flags on the command line that ask for this node's member. */
export function localFlagsOf(typed: ReadonlyMap<string, unknown>): string[] {
  if (typed.get('local') === false) return [];
  return ['local', 'localMember', 'localRoot'].filter((flag) => typed.get(flag));
}

/** Whether flags or variables replace the current context although they do not say which cluster to use instead. */
export function hasOnlyCredentials(env: Environment, given: ReadonlySet<string>): boolean {
  return setsAny(accessFlags, env, given) && !setsAny(targetFlags, env, given);
}

/**
 * For a command line that uses no context, returns the name of the context that the user may have expected it to use.
 * Scripts for Go's etcdctl give their own endpoints, and do not expect the current context.
 */
export function replacedContext(io: Io, given: ReadonlySet<string>, use: SettingsSource['use']): string | undefined {
  const { env } = io;
  if (declinesContexts(env, given)) return undefined;
  if (env['ETCDCTL_CONTEXT'] !== undefined) return env['ETCDCTL_CONTEXT'];
  const hasTargetFlag = targetFlags.some((flag) => given.has(flag));
  if (hasTargetFlag || !mayExpectCurrentContext(io, given, use)) return undefined;
  return currentContextIfReadable(env);
}

function mayExpectCurrentContext(
  { env, stderr, isKubectlPlugin }: Io,
  given: ReadonlySet<string>,
  use: SettingsSource['use'],
): boolean {
  const isScriptWithTarget = hasTargetVariable(env) && !stderr.isTty;
  if (isScriptWithTarget) return false;
  if (use === 'write') return true;
  if (isKubectlPlugin === true) return false;
  return hasOnlyCredentials(env, given);
}

/** For a command that uses no context, and so must not fail if the file is unreadable. */
function currentContextIfReadable(env: Environment): string | undefined {
  const name = attempt(() => currentContext(env));
  return name === '' ? undefined : name;
}

export const hasTargetVariable = (env: Environment): boolean => targetFlags.some((flag) => env[variableName(flag)]);

/** Returns the folder of the configuration, or undefined if the environment names none. */
export function configFolder(env: Environment): string | undefined {
  const config = env['XDG_CONFIG_HOME'] ?? '';
  if (isAbsolute(config)) return join(config, 'etcdctl');
  const home = homeDirectory(env);
  return home ? join(home, '.config', 'etcdctl') : undefined;
}

/**
 * Returns the name of the current context, as `context use` stored it, or an empty string. This function must be fast,
 * because it also runs for users who have no contexts.
 */
export function currentContext(env: Environment): string {
  const folder = configFolder(env);
  if (folder === undefined) return '';
  const path = join(folder, 'context');
  if (!isPresent(path)) return '';
  try {
    return decodeSavedText(readLimitedFile(path, inputLimits.configFile)).trim();
  } catch (error) {
    // Do not ignore this error, because the command would then go to the default endpoint.
    throw fileError('open', path, error);
  }
}
