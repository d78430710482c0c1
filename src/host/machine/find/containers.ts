/** Decides how the containers of a node relate to its other members, and to each other. */
import { isSameFile } from '../files/node-root.ts';
import { hasData } from './candidate.ts';
import type { Candidate } from '../supervisors/supervisor.ts';

const sharesData = ({ nextStart: a }: Candidate, { nextStart: b }: Candidate): boolean =>
  a?.dataDir !== undefined && b?.dataDir !== undefined && isSameFile(a.dataDir, b.dataDir);

const startsContainer = ({ nextStart }: Candidate, { container }: Candidate): boolean =>
  container?.record?.isStartedBy(nextStart?.starter ?? []) === true;

/**
 * A unit that starts a container is the same member as that container, and only the unit can stop it for good.
 * kubespray's unit does so through a script, and has the settings itself.
 */
export function withUnitsOfContainers(defined: readonly Candidate[]): Candidate[] {
  const containers = defined.filter(({ container }) => container !== undefined);
  const units = defined.filter(({ supervisor }) => supervisor?.service !== undefined);
  return defined.flatMap((each) => {
    if (each.container === undefined) return containers.some((other) => startsContainer(each, other)) ? [] : each;
    const starter = units.find((unit) => startsContainer(unit, each));
    if (starter !== undefined) return { ...each, supervisor: starter.supervisor };
    return units.some((unit) => !unit.isFallback && sharesData(unit, each)) ? [] : each;
  });
}

/**
 * Whether a stopped container has been given up. A container that has failed beside another container is no leftover:
 * it may be the member that the user is looking for.
 */
export function isLeftover(candidate: Candidate, rivals: readonly Candidate[]): boolean {
  const { nextStart } = candidate;
  const container = candidate.container?.record;
  if (container?.state !== 'stopped') return false;
  return rivals.some((rival) => {
    const other = rival.container?.record;
    if (other === undefined) return rival.running !== undefined && !rival.isLookalike;
    if (other.createdMs <= Math.max(container.createdMs, container.finishedMs ?? 0)) return false;
    const hasOwnData = nextStart !== undefined && hasData(nextStart) === true && !sharesData(candidate, rival);
    return other.state !== 'stopped' || !hasOwnData;
  });
}
