import { ClientError } from '../../client/index.ts';
import { isDenied, requestFailure } from '../../operations/cluster/index.ts';
import { type Feature, firstRelease, supports } from '../../protocol/wire/releases.ts';
import type { Context } from '../program/context.ts';
import { type CliError, commandError } from '../errors/errors.ts';

/**
 * Returns the server's version if the server is too old for a feature. Such a server would accept the request without
 * an error.
 */
export async function versionWithout(context: Context, feature: Feature): Promise<string | undefined> {
  const { maintenance } = await context.client();
  const status = await maintenance.status(context.freshBounds()).catch(requestFailure);
  if (!(status instanceof ClientError)) return supports(status.version, feature) ? undefined : status.version;
  // Only newer etcd releases can deny a status request. A denial therefore shows that the server is new enough for the
  // feature.
  if (isDenied(status)) return undefined;
  throw status;
}

/** @param effect what the server would do with the request */
export const tooOldError = (version: string, flag: string, feature: Feature, effect: string): CliError =>
  commandError(`${flag} needs etcd ${firstRelease(feature)} or later on all members, not ${version}`, [
    `nothing was changed: etcd ${version} would ${effect}`,
  ]);
