/** Checks that a copy fits under the destination's quota, because a write beyond it would stop all clients there. */
import { hint, warning } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { MAX_TXN_BYTES, MAX_TXN_OPS } from '../guarded-writer/batches.ts';
import { checkDemand, Demand, NoSpaceError, type Space } from '../guarded-writer/space.ts';
import { isSourceCompacted } from './compaction.ts';
import { optionalStatusOf } from './position.ts';
import type { Change, Mirror } from './types.ts';

/** The keys take at most this many times their space at the source. Their names may be longer, and their pages emptier. */
const MAX_GROWTH = 2;

/**
 * @param changes is called only if the destination may not have room for the source's whole database
 * @throws OperationError `no-space`, SideError
 */
export async function checkRoom(
  mirror: Mirror,
  changes: () => Promise<AsyncIterable<Change> | Iterable<Change>>,
): Promise<void> {
  if (await fitsWholeSource(mirror)) return;
  const demand = new Demand();
  try {
    for await (const change of await changes()) demand.add(change);
  } catch (error) {
    // The copy survives a compaction, so only the changes that were read before it are checked.
    if (!isSourceCompacted(error)) throw error;
  }
  const space = await spaceFor(mirror, demand);
  if (space instanceof NoSpaceError) throw noSpaceError(space);
  if (!mirror.isPlain) for (const { text } of space.warnings) mirror.onWarning(warning`at the destination, ${text}`);
}

async function fitsWholeSource(mirror: Mirror): Promise<boolean> {
  const status = await optionalStatusOf(mirror.source);
  if (status === undefined) return false;
  const bytes = MAX_GROWTH * Number(status.dbSizeInUse ?? status.dbSize);
  const space = await spaceFor(mirror, {
    count: MAX_TXN_OPS,
    cost: bytes,
    stored: bytes,
    largest: Math.min(bytes, MAX_TXN_BYTES),
  });
  return !(space instanceof NoSpaceError) && (space.warnings.length === 0 || mirror.isPlain);
}

const spaceFor = ({ destination, quota }: Mirror, demand: Omit<Demand, 'add'>): Promise<Space | NoSpaceError> =>
  destination.call((client) =>
    checkDemand(quota, { client, bounds: () => quota.access.freshBounds() }, demand).catch((error: unknown) =>
      error instanceof NoSpaceError ? error : Promise.reject(error),
    ),
  );

function noSpaceError({ causeLine, hasAlarm }: NoSpaceError): OperationError {
  const free = `compact and defragment its database${hasAlarm ? '; then disarm the alarm' : ''}`;
  return new OperationError(
    'no-space',
    'the database has no space for the keys: the mirror has stopped before it wrote them',
    {
      details: [
        'the error comes from the destination',
        causeLine,
        hint`raise --quota-backend-bytes=BYTES on the members of the destination, or ${free}`,
      ],
    },
  );
}
