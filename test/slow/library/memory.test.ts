import { getEventListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { connect, type Etcd } from '../../../src/library/index.ts';
import { byDepth } from '../../support/depth.ts';
import { OwnCluster } from '../../support/servers/own-cluster.ts';

const EVENTS_PER_SECOND = 500;
const SECONDS = byDepth({ full: 0, soak: 600 });
/** The number of events between two heap measurements. */
const EVENTS_PER_SAMPLE = SECONDS > 0 ? 30 * EVENTS_PER_SECOND : 1000;
const SAMPLES = SECONDS > 0 ? Math.ceil((SECONDS * EVENTS_PER_SECOND) / EVENTS_PER_SAMPLE) : 4;
/** Leaking even one reference per event would exceed this limit. */
const MOST_BYTES_PER_EVENT = 8;
/** The last changes may still be in use. */
const MOST_CHANGES = 100;
/** The open watch needs a few abort listeners. Finished calls must leave none. */
const MOST_LISTENERS = 10;

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

interface Sample {
  readonly events: number;
  readonly heapBytes: number;
  readonly externalBytes: number;
  readonly residentBytes: number;
  /** How many of the changes that the watch has yielded since the last sample are still in memory. */
  readonly changes: number;
  /** The number of abort listeners on the signal that all calls share. */
  readonly listeners: number;
}

/**
 * Writes keys and reads the changes from a watch. All calls share one signal, and a second watch is opened and closed
 * repeatedly.
 */
async function* samplesOf(etcd: Etcd, signal: AbortSignal): AsyncGenerator<Sample> {
  const changes = await etcd.watch({ prefix: 'key' }, { signal });
  const beganMs = performance.now();
  let events = 0;
  for (let sample = 0; sample < SAMPLES; sample++) {
    const yielded: WeakRef<object>[] = [];
    while (yielded.length < EVENTS_PER_SAMPLE) {
      const batch = EVENTS_PER_SECOND / 10;
      await Promise.all(
        Array.from({ length: batch }, (_, at) => etcd.put(`key${(events + at) % 1000}`, 'v'.repeat(100), { signal })),
      );
      for (const end = events + batch; events < end; events++) {
        const { value } = await changes.next();
        yielded.push(new WeakRef(value));
      }
      const passing = await etcd.watch('key0', { signal, initial: true });
      await passing.next();
      await passing.return?.();
      if (SECONDS > 0) await sleep(Math.max(0, beganMs + (events * 1000) / EVENTS_PER_SECOND - performance.now()));
    }
    // V8 keeps recently used WeakRef targets alive until the next turn of the event loop.
    for (let turn = 0; turn < 3; turn++) {
      await sleep(20);
      collectGarbage();
    }
    const { heapUsed: heapBytes, external: externalBytes, rss: residentBytes } = process.memoryUsage();
    const left = yielded.filter((change) => change.deref() !== undefined).length;
    const listeners = getEventListeners(signal, 'abort').length;
    yield { events, heapBytes, externalBytes, residentBytes, changes: left, listeners };
  }
}

it(`a client that receives ${SAMPLES * EVENTS_PER_SAMPLE} watch events keeps none of the events in memory`, {
  timeout: 600_000 + SECONDS * 2000,
}, async () => {
  const cluster = await OwnCluster.started({ size: 1 });
  const etcd = await connect({ endpoints: cluster.endpoints });
  const samples: Sample[] = [];
  try {
    for await (const sample of samplesOf(etcd, new AbortController().signal)) {
      samples.push(sample);
      const [heap, external, resident] = [sample.heapBytes, sample.externalBytes, sample.residentBytes].map((bytes) =>
        (bytes / 2 ** 20).toFixed(2),
      );
      if (SECONDS > 0) {
        process.stdout.write(`${sample.events} events: heap ${heap} MiB, external ${external}, resident ${resident}\n`);
      }
    }
  } finally {
    await etcd.close();
    await cluster.end();
  }
  expect(Math.max(...samples.map(({ changes }) => changes))).toBeLessThan(MOST_CHANGES);
  expect(Math.max(...samples.map(({ listeners }) => listeners))).toBeLessThan(MOST_LISTENERS);
  // Skip the heap check in a short run, because V8's compiler data grows until all code is hot.
  if (SECONDS === 0) return;
  const [first, last] = [samples[Math.floor(SAMPLES / 2)]!, samples.at(-1)!];
  expect((last.heapBytes - first.heapBytes) / (last.events - first.events)).toBeLessThan(MOST_BYTES_PER_EVENT);
});
