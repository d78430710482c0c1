import type { Context } from '../../program/context.ts';
import { type Connection, globalFlags, loadResolver } from '../../connection/index.ts';

const loopback = /^\w+:\/\/(localhost|127\.|\[::1\])/;

/** Asks the cluster for one client URL of each voting member. A URL that is not loopback is preferred. */
export async function discoverMembers(context: Context, connection: Connection): Promise<readonly string[]> {
  const { settingsOf } = await loadResolver();
  const defaults = Object.fromEntries(Object.entries(globalFlags).map(([flag, spec]) => [flag, spec.default]));
  const notices = { add: (line: string) => context.inform(line), release: () => undefined };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has the default of each global flag
  const flags = { ...defaults, ...connection } as unknown as Parameters<typeof settingsOf>[2]['flags'];
  const { client } = await settingsOf(context.io, notices, { flags, set: new Set(Object.keys(connection)) });
  const { cluster } = await context.connect({ ...client, dialTimeoutMs: context.settings.client.dialTimeoutMs });
  const { members } = await cluster.memberList({ linearizable: true }, context.freshBounds());
  const voters = members.filter(({ isLearner }) => !isLearner);
  return voters.flatMap(({ clientURLs }) => clientURLs.find((url) => !loopback.test(url)) ?? clientURLs[0] ?? []);
}
