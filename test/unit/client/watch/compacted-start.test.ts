/** A watch that starts or resumes at the compacted revision, whose deletions older releases have dropped. */
import { expect, it } from 'vitest';
import type { WatchSpec, WatchUpdate } from '../../../../src/client/index.ts';
import { Watcher, type WatchOptions, type WatchSource } from '../../../../src/client/watch/index.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { CUT, FakeWatchServer, header } from '../support/watch-server.ts';

const created = { header: header(20n), created: true };
const canceled = { header: header(20n), canceled: true, cancel_reason: 'enough' };

interface Case {
  readonly compacted?: bigint;
  readonly keepsDeletions?: boolean;
  readonly resumes?: boolean;
  readonly spec?: Partial<WatchSpec>;
  readonly options?: WatchOptions;
  /** Whether the user has chosen the first revision, and is told if that revision is compacted. */
  readonly isGiven?: boolean;
}

/** Watches from revision 10. */
async function outcomeOf({ compacted = 10n, keepsDeletions = false, resumes = true, ...scene }: Case) {
  const { spec, options, isGiven } = scene;
  const server = new FakeWatchServer(...(resumes ? [() => [created, CUT]] : []), () => [created, canceled]);
  const warnings: bigint[] = [];
  const onCompactedStart = isGiven ? (revision: bigint) => void warnings.push(revision) : undefined;
  const source: WatchSource = {
    ...server.source,
    async read({ revision = 0n }) {
      if (revision >= compacted) return { header: header(20n), kvs: [], more: false, count: 0n };
      throw new GrpcError(StatusCode.OutOfRange, 'etcdserver: mvcc: required revision has been compacted');
    },
    keepsDeletions: async () => keepsDeletions,
  };
  let last: WatchUpdate | undefined;
  for await (const update of new Watcher({ key: Uint8Array.of(1), startRevision: 10n, ...spec }, source, {
    ...options,
    onCompactedStart,
  }).updates())
    last = update;
  return { warnings, endsAt: last?.lacksDeletions && last.compactRevision };
}

it.each<[string, Case]>([
  ['resumes', {}],
  ['resumes with yieldResumed', { options: { yieldResumed: true } }],
  ['starts with checksStart', { resumes: false, options: { checksStart: true } }],
])('a watch that %s at the compacted revision of an older release ends', async (_, scene) => {
  expect(await outcomeOf(scene)).toEqual({ warnings: [], endsAt: 10n });
});

it('a watch that the user starts at the compacted revision of an older release reports that, and goes on', async () => {
  expect(await outcomeOf({ resumes: false, isGiven: true })).toEqual({ warnings: [10n], endsAt: undefined });
});

it.each<[string, Case]>([
  ['the member keeps the deletions', { keepsDeletions: true }],
  ['the compaction is earlier', { compacted: 9n }],
  ['the compaction is later, which etcd reports itself', { compacted: 11n }],
  ['the watch leaves out deletions', { spec: { filters: [1] } }],
  ['the caller has chosen the start and asks for no check', { resumes: false }],
])('a watch says nothing about dropped deletions if %s', async (_, scene) => {
  expect(await outcomeOf(scene)).toEqual({ warnings: [], endsAt: undefined });
});
