/**
 * A context does not store the wrappers of an alias. Behind such a wrapper, a loopback or missing endpoint may mean
 * another etcd than it does on this machine, and `kubectl exec` may enter another pod.
 */
import { lookup } from 'node:dns/promises';
import { hostname } from 'node:os';
import { Deadline, printable } from '../../../base/index.ts';
import { within } from '../../../client/index.ts';
import { isOwnAddress } from '../../../client/inspect/index.ts';
import type { Connection } from '../../connection/index.ts';
import type { Hop, PastedText } from '../../connection/pasted/index.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import { confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { hasRelativeEndpoint, isRelative } from './pod-host.ts';

const LOOKUP_TIMEOUT_MS = 5000;

/**
 * Refuses a text that says that it runs elsewhere. For any other doubt, it asks a person and warns a script.
 * @param typed the flags of `context add`. A pod says which etcd is meant. Without `kubectl exec`, an endpoint does too.
 * @param needsPod true if the context is to connect through kubectl in any case
 * @throws {CliError} exit code 128 for a refusal, and 1 if the answer is no
 */
export async function guardDroppedWrappers(
  context: Context,
  { connection, hops = [], kubectlExec }: PastedText,
  typed: Connection,
  needsPod: boolean,
): Promise<void> {
  const dependsOnHost = hasRelativeEndpoint(connection, typed);
  if (typed.kubePod !== undefined || (!dependsOnHost && kubectlExec === undefined)) return;
  const endpoint = dependsOnHost ? `its ${connection.endpoints ? 'loopback' : 'default'} endpoint` : 'its endpoint';
  for (const hop of dependsOnHost ? hops : []) {
    const place = await foreignPlaceOf(hop);
    if (place === undefined) continue;
    const here = needsPod ? '' : ", or --direct for this machine's etcd";
    throw new CliError(ExitCode.BadArgs, `the alias runs its command ${place}, so ${endpoint} means the etcd there`, {
      details: [
        `hint: give --endpoints=URL with an address that this machine can reach, or --kube-pod=NAMESPACE/POD with --kube-context=NAME${here}`,
      ],
    });
  }
  const hop = hops.find(({ kind }) => kind !== 'selector') ?? hops[0];
  if (hop === undefined) return;
  const program = printable(hop.program);
  const doubt =
    hop.kind === 'selector'
      ? `the alias first runs ${program}, which may select another machine, cluster or namespace`
      : `the alias runs etcdctl through ${program}, where ${endpoint} may be another etcd`;
  const usesKubectl = needsPod || kubectlExec !== undefined;
  const reached = usesKubectl ? 'the etcd that kubectl finds from this machine' : 'the etcd on this machine';
  const choice = usesKubectl ? '--kube-pod=NAMESPACE/POD with --kube-context=NAME' : '--direct';
  context.note(
    `Warning: the context reaches ${reached}, but ${doubt}\n  hint: to say which etcd you mean, give ${kubectlExec ? '' : '--endpoints=URL, or '}${choice}`,
  );
  if (isPersonAtShell(context.io))
    await confirm(context.io, context.settings.yes, { text: 'Does the alias reach the same etcd?' });
}

/** Returns undefined unless the hop is certain to leave this machine. */
async function foreignPlaceOf(hop: Hop): Promise<string | undefined> {
  if (hop.kind === 'new-pod') return 'in a new pod or container';
  return hop.kind === 'host' && !(await isThisMachine(hop.host)) ? `on ${printable(hop.host)}` : undefined;
}

/** @param addressesOf resolves a host name. A name that only ssh's configuration knows has no address. */
export async function isThisMachine(host: string, addressesOf = resolve, ownName = hostname()): Promise<boolean> {
  const [name, own] = [host.toLowerCase(), ownName.toLowerCase()];
  if (name === own || name === own.split('.')[0] || isRelative(name)) return true;
  if (name.endsWith('.invalid')) return false; // RFC 6761 asks programs not to look up such a name.
  return (await addressesOf(name)).some((address) => isRelative(address) || isOwnAddress(address));
}

const resolve = (host: string): Promise<string[]> =>
  within(lookup(host, { all: true }), { deadline: Deadline.after(LOOKUP_TIMEOUT_MS) }).then(
    (found) => found.map(({ address }) => address),
    () => [],
  );
