import { Deadline } from '../../base/index.ts';
import type { GrpcError } from '../../protocol/grpc/index.ts';
import { maintenance } from '../../protocol/wire/services/maintenance.ts';
import { watch } from '../../protocol/wire/services/watch.ts';
import type { Caller } from '../caller.ts';
import { SharedDiagnosis } from './shared-diagnosis.ts';
import type { Situation } from './situation.ts';
import { hasReason } from '../reasons.ts';

/** The timeout for the diagnostic request. It is short, because the request delays the report of the original error. */
const TIMEOUT_MS = 500;

type Revisions = Pick<Situation, 'revision' | 'compactRevision'>;

const diagnoses = new WeakMap<Caller, Record<'current' | 'compacted', SharedDiagnosis<Revisions>>>();

/**
 * For an error about a future or compacted revision, fetches the cluster's current or compacted revision, which the
 * error message lacks. Returns undefined for other errors, or if the request fails.
 */
export async function askRevisions({ details }: GrpcError, caller: Caller): Promise<Revisions | undefined> {
  const shared = diagnoses.get(caller) ?? { current: new SharedDiagnosis(), compacted: new SharedDiagnosis() };
  diagnoses.set(caller, shared);
  const bounds = { deadline: Deadline.after(TIMEOUT_MS) };
  try {
    if (hasReason(details, 'future-revision')) return await shared.current.find(() => askCurrent(caller, bounds));
    if (hasReason(details, 'compacted')) return await shared.compacted.find(() => askCompacted(caller, bounds));
  } catch {
    // The diagnostic request failed. The caller still reports the original error, only without the revision.
  }
  return undefined;
}

type Bounds = { readonly deadline: Deadline };

async function askCurrent(caller: Caller, bounds: Bounds): Promise<Pick<Situation, 'revision'>> {
  const { header } = await caller.unary(maintenance.status, {}, bounds);
  return header === undefined ? {} : { revision: header.revision };
}

/**
 * Watches from revision 1: after a compaction, the server cancels that watch and returns the compacted revision.
 * Returns nothing if the user may not read the watched key.
 */
async function askCompacted(caller: Caller, bounds: Bounds): Promise<Pick<Situation, 'compactRevision'>> {
  const call = caller.open(await caller.ready(bounds), watch.watch, bounds, {});
  call.write({ create_request: { key: Uint8Array.of(0), start_revision: 1n } }).catch(() => undefined);
  for await (const { compact_revision, canceled } of call) {
    if (compact_revision > 0n) return { compactRevision: compact_revision };
    if (canceled) return {};
  }
  return {};
}
