/** Connects with settings that do not come from the running command's flags, such as those of a context. */
import { type Connection, globalFlags, loadResolver } from '../connection/index.ts';
import type { ConfigChanges, Context } from '../program/context.ts';

/** Returns changes that replace all of the command's own connection settings, except its dial timeout. */
export async function configOf(context: Context, connection: Connection): Promise<ConfigChanges> {
  const { settingsOf } = await loadResolver();
  const defaults = Object.fromEntries(Object.entries(globalFlags).map(([flag, spec]) => [flag, spec.default]));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has the default of each global flag
  const flags = { ...defaults, ...connection } as unknown as Parameters<typeof settingsOf>[1]['flags'];
  const { client } = await settingsOf(context, { flags, set: new Set(Object.keys(connection)) });
  const unset = { tls: undefined, user: undefined, jwt: undefined, tunnel: undefined, redirects: undefined };
  return { ...unset, ...client, dialTimeoutMs: context.settings.client.dialTimeoutMs };
}
