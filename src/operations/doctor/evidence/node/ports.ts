/** Who listens at the addresses that the member needs. */
import { addressOf, isWildcard } from '../../../../base/etcd/member-urls.ts';
import { LISTEN_FLAGS, listOf, type MemberSettings, type PortHolder } from '../../../../host/machine/facts/index.ts';
import { derived } from '../facts.ts';
import { currentSettings } from './identity.ts';

export const listenUrls = (settings: MemberSettings): string[] =>
  LISTEN_FLAGS.flatMap((flag) => listOf(settings, flag)).filter((url) => addressOf(url));

export const portsOf = (...all: readonly MemberSettings[]): string[] =>
  [...new Set(all.flatMap(listenUrls).flatMap((url) => addressOf(url)?.port ?? []))].toSorted();

/** Undefined if the sockets cannot be seen. */
export const portHolders = derived(async ({ node }) =>
  node?.portHolders?.(portsOf(node.settings, currentSettings(node))),
);

/** Whether a socket keeps another process from listening at a URL. */
export function blocks(holder: PortHolder, url: string): boolean {
  const { host = '', port } = addressOf(url) ?? {};
  return (
    holder.port === port &&
    (isWildcard(host) || isWildcard(holder.host) || holder.host === (host === 'localhost' ? '127.0.0.1' : host))
  );
}

/** The sockets of other processes at the addresses of a unit that has failed. An etcd among them can pass for the member. */
export const rivalsOfFailedUnit = derived(async (facts): Promise<PortHolder[]> => {
  const { node } = facts;
  // For a bare process, the unit is only a guess.
  if (node === undefined || node.settings.kind === 'process') return [];
  const records = await facts.records().catch(() => []);
  if (!records.some(({ supervisor }) => supervisor?.failedUnit !== undefined)) return [];
  return ((await portHolders(facts)) ?? []).filter(
    (holder) =>
      (holder.process ? !holder.process.isSupervised : node.isStopped) &&
      listenUrls(node.settings).some((url) => blocks(holder, url)),
  );
});
