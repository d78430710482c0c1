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
}

/** Watches from revision 10. */
async function outcomeOf({ compacted = 10n, keepsDeletions = false, resumes = true, spec, options = {} }: Case) {
  const server = new FakeWatchServer(...(resumes ? [() => [created, CUT]] : []), () => [created, canceled]);
  const warnings: string[] = [];
  const source: WatchSource = {
    ...server.source,
    async read({ revision = 0n }) {
      if (revision >= compacted) return { header: header(20n), kvs: [], more: false, count: 0n };
      throw new GrpcError(StatusCode.OutOfRange, 'etcdserver: mvcc: required revision has been compacted');
    },
    keepsDeletions: async () => keepsDeletions,
    warn: (text) => warnings.push(text),
  };
  let last: WatchUpdate | undefined;
  for await (const update of new Watcher(
    { key: Uint8Array.of(1), startRevision: 10n, ...spec },
    source,
    options,
  ).updates())
    last = update;
  return { warnings, endsAt: last?.lacksDeletions && last.compactRevision };
}

it.each<[string, Case]>([
  ['resumes', {}],
  ['starts with checksStart', { resumes: false, options: { checksStart: true } }],
])('a watch that %s at the compacted revision of an older release warns, and goes on', async (_, scene) => {
  expect(await outcomeOf(scene)).toEqual({ warnings: [expect.stringContaining('at revision 10')], endsAt: undefined });
});

it.each<WatchOptions>([{ endOnRestore: true }, { yieldResumed: true }])(
  'with %j, a watch that resumes at the compacted revision of an older release ends',
  async (options) => {
    expect(await outcomeOf({ options })).toEqual({ warnings: [], endsAt: 10n });
  },
);

it.each<[string, Case]>([
  ['the member keeps the deletions', { keepsDeletions: true }],
  ['the compaction is earlier', { compacted: 9n }],
  ['the compaction is later, which etcd reports itself', { compacted: 11n }],
  ['the watch leaves out deletions', { spec: { filters: [1] } }],
  ['the caller has chosen the start and asks for no check', { resumes: false }],
])('a watch says nothing about dropped deletions if %s', async (_, scene) => {
  expect(await outcomeOf(scene)).toEqual({ warnings: [], endsAt: undefined });
});
