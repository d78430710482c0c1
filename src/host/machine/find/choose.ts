import { hint, messageOf, printable, shellWord } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { givenValueOf } from '../facts/index.ts';
import { distributions, recordOf } from '../../../ecosystem/distributions/index.ts';
import { isDenied } from '../files/node-root.ts';
import { usualConnection } from '../member/usual-files.ts';
import { containerNameOf, hasData, nameOf } from './candidate.ts';
import { isLeftover, withUnitsOfContainers } from './containers.ts';
import { withProcesses } from './pairing.ts';
import { processes } from './processes.ts';
import type { Candidate } from '../supervisors/supervisor.ts';
import { finders } from '../supervisors/registry.ts';
import { takenPorts } from './taken-ports.ts';

export interface Search {
  /** The directory that stands for `/`; empty for this machine's. */
  readonly root: string;
  /** A candidate's name, source, process ID or container, or the member's etcd name. Empty selects the node's only member. */
  readonly member: string;
  /** Whether running processes are left out. */
  readonly readsFilesOnly?: boolean;
  /**
   * If true and the node has no etcd process, manifest or unit, the search also accepts client certificates in any
   * known distribution's default location.
   */
  readonly acceptsCertificates?: boolean;
}

/** Returns all members of the node, each once. */
export function candidatesOf({ root, readsFilesOnly, acceptsCertificates }: Search): Candidate[] {
  const defined = withUnitsOfContainers(finders.flatMap((finder) => finder.find(root)));
  // Any other member of the node goes before a manifest that may have been moved away long ago.
  const moved = movedAway(defined, root).map((pod) => (readsFilesOnly ? pod : { ...pod, isFallback: true }));
  const found = withProcesses([...defined, ...moved], readsFilesOnly ? [] : processes(root), root);
  const isFound = (name: string): boolean => found.some((each) => !each.isIsolated && nameOf(each) === name);
  const usual = distributions.flatMap((distribution): Candidate[] => {
    const isFallback = !recordOf(distribution).certificates?.areAllThatRemains;
    if (isFound(distribution) || (isFallback && !acceptsCertificates)) return [];
    try {
      const connection = usualConnection(distribution, root);
      return [{ distribution, source: connection.cert ?? '', usual: connection, isFallback }];
    } catch (error) {
      return isDenied(error) ? [{ distribution, source: error.path, error, isFallback: true }] : [];
    }
  });
  return [...found, ...usual];
}

/** A manifest that was moved away to stop etcd still describes the member. */
const movedAway = (defined: readonly Candidate[], root: string): Candidate[] =>
  finders
    .flatMap((finder) => finder.findMovedAway?.(root) ?? [])
    .filter((pod) => !defined.some((each) => nameOf(each) === nameOf(pod)));

function narrowed(list: Candidate[], keeps: (each: Candidate) => boolean): Candidate[] {
  const kept = list.filter(keeps);
  return kept.length > 0 ? kept : list;
}

/**
 * Whether to ignore a manifest or unit that seems unused (no process, no data), because another member on the node is
 * running or has data.
 */
function isDisplaced(candidate: Candidate, rivals: readonly Candidate[]): boolean {
  const { running, nextStart, purpose, isFallback } = candidate;
  if (running !== undefined) return false;
  if (candidate.container?.record !== undefined) return isLeftover(candidate, rivals);
  if (nextStart === undefined) return false;
  if (!isFallback && hasData(nextStart) !== false) return false;
  return rivals.some((rival) => {
    // A member that is starting may have created its data since the check above.
    if (rival === candidate || rival.purpose !== purpose || rival.isLookalike) return false;
    if (rival.container?.record !== undefined && rival.isFallback)
      return isFallback || (rival.running !== undefined && !rival.isIsolated);
    // An etcd in an application's pod, which has its own network, must not win over the node's own stopped member, even
    // if that member's data was wiped.
    if (rival.running !== undefined) return isFallback || !rival.isIsolated || rival.nextStart !== undefined;
    return !rival.isFallback && rival.nextStart !== undefined && hasData(rival.nextStart) === true;
  });
}

/**
 * Finds candidates by `--local-member`. Candidate names, process IDs and containers take precedence over etcd member names, so a
 * member called `kubeadm` or `123` is not chosen by mistake.
 */
function named(all: readonly Candidate[], member: string): Candidate[] {
  const found = all.filter((each) => [nameOf(each), each.pid, each.source, each.running?.source].includes(member));
  if (found.length > 0) return found;
  const containers = all.filter(
    ({ container, alias }) =>
      [container?.record?.name, alias].includes(member) || (member.length >= 12 && container?.id.startsWith(member)),
  );
  if (containers.length > 0) return containers;
  const byEtcdName = all.filter(({ running, nextStart }) =>
    [running, nextStart].some((view) => view !== undefined && givenValueOf(view, 'name') === member),
  );
  return narrowed(byEtcdName, ({ purpose }) => purpose === undefined);
}

/**
 * Returns the candidate that the search selects, or undefined if the node has none.
 * @throws {OperationError | FileError} if several candidates match, or none has the requested name
 */
export function choose(all: readonly Candidate[], { member, root }: Search): Candidate | undefined {
  const wanted = member === '' ? [...all] : named(all, member);
  const present = narrowed(wanted, (each) => !isDisplaced(each, wanted));
  const preferred = narrowed(present, ({ isFallback }) => !isFallback);
  const main = preferred.filter(({ purpose }) => member !== '' || purpose === undefined);
  if (main.length === 1) return main[0];
  const denied = main.find(({ error }) => isDenied(error));
  if (denied !== undefined) return denied;
  if (all.length === 0 && member === '') return undefined;

  const listed = main.length > 1 ? preferred : all;
  const isUnique = (one: Candidate): boolean => listed.every((each) => each === one || nameOf(each) !== nameOf(one));
  const selectorOf = (each: Candidate): string =>
    shellWord(containerNameOf(each) ?? (isUnique(each) ? nameOf(each) : (each.pid ?? each.source)));
  const details = [
    ...takenPorts(main).map(
      ({ stopped, holder, port }) =>
        `${selectorOf(stopped)} is stopped, and ${selectorOf(holder)} listens at its port ${port}`,
    ),
    ...listed.map((each) => `--local-member=${selectorOf(each)}: ${each.source}`),
  ].map(printable);
  const message =
    main.length > 1
      ? `which cluster is meant? found ${main.map((each) => containerNameOf(each) ?? nameOf(each)).join(', ')}`
      : member === ''
        ? 'this node has no member of the main cluster'
        : whyNot(member, root);
  throw new OperationError('no-single-member', message, {
    details: [...details, ...(details.length > 0 ? [CHOOSE] : [])],
  });
}

const CHOOSE = hint`choose a member by adding one of the flags above`;

function whyNot(member: string, root: string): string {
  const distribution = distributions.find((name) => name === member);
  if (distribution === undefined) return `this node has no member ${printable(member)}`;
  let reason = 'it has no such member';
  try {
    usualConnection(distribution, root);
  } catch (error) {
    reason = messageOf(error);
  }
  return `this is not a control plane node of ${distribution}: ${reason}`;
}
