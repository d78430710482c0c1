/**
 * Runs a load on several threads and prints the result as JSON. It is a separate program because worker threads need a
 * bundle. Arguments: the endpoint, the number of threads, `rate PUTS_PER_SECOND MS` or `count TOTAL`, and optionally
 * `stop`, to stop the load as soon as every thread is sending puts at its rate.
 */
import process from 'node:process';
import type { Supply } from '../../../../src/cli/commands/check/load.ts';
import { runSpread } from '../../../../src/cli/commands/check/threads.ts';
import { LiveContext } from '../../../../src/cli/program/live-context.ts';
import { openFormat } from '../../../../src/cli/printers/create.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

const [endpoint = '', threads = '', kind = '', amount = '', forMs = '', ending] = process.argv.slice(2);

async function drive(): Promise<void> {
  const io = fakeIo();
  const { printer } = await openFormat('simple', { out: io.stdout, err: io.stderr, hex: false, columns: undefined });
  const settings = { ...defaultSettings, client: { ...defaultSettings.client, endpoints: [endpoint] } };
  const supply: Supply =
    kind === 'rate'
      ? { kind, perSecond: Number(amount), forMs: Number(forMs) }
      : { kind: 'count', total: Number(amount) };
  const stop = new AbortController();
  const startMs = performance.now();
  let answered = 0;
  /** Whether there were more puts than the threads could have sent if one of them were still connecting. */
  const areAllSending = (): boolean =>
    answered > Number(threads) + (Number(amount) * (1 - 1 / Number(threads)) * (performance.now() - startMs)) / 1000;
  const plan = { prefix: new Uint8Array(Buffer.from('/load/')), keyBytes: 16, valueBytes: 16, clients: 100, supply };
  const result = await runSpread(new LiveContext(fakeRun(io), settings, printer), plan, Number(threads), {
    stop: stop.signal,
    abandon: new AbortController().signal,
    answered: (puts) => {
      answered += puts;
      if (ending === 'stop' && areAllSending()) stop.abort();
    },
  });
  process.stdout.write(JSON.stringify({ ...result, errors: [...result.errors], answered }));
}

drive().then(
  () => process.exit(0),
  (error: unknown) => {
    process.stderr.write(`${String(error)}\n`);
    process.exit(1);
  },
);
