// @also standalone
/**
 * Uses three servers the way Kubernetes' API servers do: create-if-absent, guarded updates, paged lists at one
 * revision, watches with bookmarks, events with leases, and a compaction every two seconds. It takes a few seconds, and
 * five minutes in a soak.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { maintenance } from '../../../src/protocol/wire/services/maintenance.ts';
import { watch } from '../../../src/protocol/wire/services/watch.ts';
import { byDepth } from '../../support/depth.ts';
import { OwnCluster } from '../../support/servers/own-cluster.ts';
import { Random } from '../../support/random.ts';
import { ApiServer, isCompacted, isUnavailable } from './kubernetes/apiserver.ts';
import { Controller, Replacements, RESOURCES } from './kubernetes/controllers.ts';
import { History, type ListClaim } from './kubernetes/history.ts';
import { Reflector } from './kubernetes/reflector.ts';

const DEFAULT_SECONDS = 6;
const seconds = byDepth({ full: DEFAULT_SECONDS, soak: 300 });
const CONTROLLERS = 9;
const COMPACT_EVERY_MS = 2_000;
const LIST_EVERY_MS = 200;

describe('Kubernetes’ access pattern', () => {
  let cluster: OwnCluster | undefined;
  beforeAll(async () => {
    cluster = await OwnCluster.started({ size: 3, flags: ['--watch-progress-notify-interval=500ms'] });
  });
  afterAll(() => cluster?.end());

  it(
    `all guarantees hold under Kubernetes' access pattern for ${seconds} s`,
    async () => {
      const { places } = cluster!;
      const channels = places.map((place) => cluster!.channel(place));
      const channelAt = (at: number) => channels[at % channels.length]!;
      const endMs = performance.now() + seconds * 1000;

      const history = new History(1n);
      const all = channelAt(0).open(watch.watch);
      await all.write({ create_request: { key: Buffer.of(0), range_end: Buffer.of(0), start_revision: 2n } });
      const listening = (async () => {
        for await (const { events } of all) history.add(events);
      })().catch(() => undefined);

      const replacements = new Replacements();
      const controllers = Array.from(
        { length: CONTROLLERS },
        (_, at) => new Controller(`c${at}`, new ApiServer(channelAt(at)), new Random(at), replacements),
      );
      const prefixes = [...RESOURCES, 'events'].map((resource) => `/registry/${resource}/`);
      const reflectors = prefixes.flatMap((prefix, row) =>
        channels.map(
          (channel, at) => new Reflector(prefix, new ApiServer(channel), channel, new Random(100 + 10 * row + at)),
        ),
      );
      const lists: ListClaim[] = [];
      const tooLate = { lists: 0, compactions: 0 };
      // An election can use up most of a short run, so the run continues until the rarest operations have happened.
      const isOver = (): boolean =>
        performance.now() > endMs && tooLate.compactions > 0 && controllers.some(({ deeds }) => deeds.deletes > 0);
      const listing = channels.map(async (channel, at) => {
        const random = new Random(1000 + at);
        while (!isOver()) {
          try {
            lists.push(await new ApiServer(channel).list(random.pick(prefixes)));
          } catch (error) {
            if (!isCompacted(error) && !isUnavailable(error)) throw error;
            if (isCompacted(error)) tooLate.lists += 1;
          }
          await sleep(LIST_EVERY_MS);
        }
      });
      const compacting = channels.map(async (channel) => {
        const seen = { version: 0n, revision: 0n };
        while (!isOver()) {
          await sleep(COMPACT_EVERY_MS);
          try {
            if (await new ApiServer(channel).compact(seen)) tooLate.compactions += 1;
          } catch (error) {
            if (!isUnavailable(error)) throw error;
          }
        }
      });
      const reflecting = reflectors.map((reflector) => reflector.run());
      await Promise.all([...controllers.map((each) => each.run(isOver)), ...listing, ...compacting]);

      // The events' leases expire, and all watchers see the deletions.
      const api = new ApiServer(channelAt(0));
      await expect.poll(async () => (await api.list('/registry/events/')).items, { interval: 100 }).toEqual([]);
      const { revision } = await api.list('/registry/');
      await expect.poll(() => history.revision).toBe(revision);
      await expect.poll(() => reflectors.map((each) => each.revision)).toEqual(reflectors.map(() => revision));
      all.cancel();
      for (const reflector of reflectors) reflector.stop();
      await Promise.all([listening, ...reflecting]);
      const copies = reflectors.map(({ items }) => items.join());
      const hashes = await Promise.all(channels.map((channel) => channel.unary(maintenance.hashKV, { revision })));
      for (const channel of channels) channel.close();

      const deeds = controllers.reduce(
        (sum, each) => {
          for (const [what, count] of Object.entries(each.deeds)) sum[what] = (sum[what] ?? 0) + count;
          return sum;
        },
        {} as Record<string, number>,
      );
      const sum = (what: 'bookmarks' | 'resumptions' | 'relists'): number =>
        reflectors.reduce((total, each) => total + each[what], 0);
      const figures = {
        ...deeds,
        revision,
        lists: lists.length,
        listsTooLate: tooLate.lists,
        compactions: tooLate.compactions,
        bookmarks: sum('bookmarks'),
        resumptions: sum('resumptions'),
        relists: sum('relists'),
      };
      if (seconds > DEFAULT_SECONDS) console.log(figures);
      expect([
        ...history.faults,
        ...replacements.faults,
        ...reflectors.flatMap(({ faults }) => faults),
        ...history.refute([...lists, ...reflectors.flatMap((each) => each.lists)]),
      ]).toEqual([]);
      const expected = prefixes.flatMap((prefix) => channels.map(() => history.outcome(prefix).join()));
      expect(copies).toEqual(expected);
      expect(new Set(hashes.map(({ hash }) => hash)).size).toBe(1);
      expect(figures).toMatchObject({ revision: expect.any(BigInt) });
      for (const what of ['creates', 'updates', 'deletes', 'events', 'lists', 'bookmarks', 'compactions'] as const) {
        expect.soft(Number(figures[what as keyof typeof figures]), what).toBeGreaterThan(0);
      }
    },
    seconds * 1000 + 180_000,
  );
});
