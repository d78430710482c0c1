/** The release of Go's etcdctl that this program stands in for (docs/start/switching.md). */
import { decodeSavedText, hint, inputLimits, isPresent, messageOf, quote, readLimitedFile } from '../../base/index.ts';
import { CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { apiVersion } from '../version.ts';
import type { ReplacedRelease } from './run.ts';
import type { Io } from './io.ts';
import { REPLACEABLE } from '../../base/etcd/releases.ts';

const REPLACES_VARIABLE = 'ETCDCTL_REPLACES';

/** It lies directly in /etc, because in a folder that a user may not enter, it would be ignored without an error. */
export const REPLACES_FILE = '/etc/etcdctl-replaces';

/**
 * The variable overrides the file, even if the variable is empty.
 * @throws {CliError} if the setting is unusable. Ignoring it would send old scripts to the keys of the other API.
 */
export function readReplacedRelease({
  env,
  replacesFile,
}: Pick<Io, 'env' | 'replacesFile'>): ReplacedRelease | undefined {
  const variable = env[REPLACES_VARIABLE];
  if (variable !== undefined) return parseRelease(variable.trim(), REPLACES_VARIABLE);
  if (replacesFile === undefined || !isPresent(replacesFile)) return undefined;
  return parseRelease(readSetting(replacesFile), replacesFile);
}

function readSetting(path: string): string {
  try {
    return decodeSavedText(readLimitedFile(path, inputLimits.configFile)).replace(/#.*/g, '').trim();
  } catch (error) {
    const details = [hint`it must be a text file that every user can read`];
    throw new CliError(ExitCode.BadFeature, `cannot read ${path}: ${messageOf(error)}`, { details });
  }
}

function parseRelease(text: string, origin: string): ReplacedRelease | undefined {
  if (text === '') return undefined;
  const [, series = '', patch] = /^v?(\d\.\d+)(\.\d+)?$/.exec(text) ?? [];
  const usual = REPLACEABLE.find((release) => release.series === series)?.version;
  if (usual !== undefined) return { series, version: patch === undefined ? usual : series + patch, origin };
  const wanted = `a release from 3.3 to ${apiVersion}, such as 3.3 or 3.3.15`;
  throw new CliError(ExitCode.BadFeature, `${origin} must name ${wanted}, not ${quote(text.slice(0, 40))}`);
}
