/** Decompresses a stream with an installed program, for the formats that Node.js cannot read. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { inheritingHangup, messageOf } from '../../../../base/index.ts';
import { SnapshotError } from '../../errors.ts';

const MAX_MESSAGE_CHARACTERS = 1000;

/**
 * @param program the path of xz, bzip2 or lz4
 * @throws Error with the program's message for damaged input; SnapshotError `packed` if the program could not finish;
 * the error of the input
 */
export async function* decompressWith(
  program: string,
  input: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, undefined> {
  const failure = (reason: string): SnapshotError =>
    new SnapshotError('packed', `cannot unpack the file with ${program}: ${reason}`, {
      hint: 'unpack the file first',
    });
  const child = spawn(...inheritingHangup(program, ['-dc'], process.env['PATH']), { windowsHide: true });
  await once(child, 'spawn').catch((error: unknown) => {
    throw failure(messageOf(error));
  });
  const closed = new Promise((resolve) => child.once('close', resolve));
  let message = '';
  child.stderr.on('data', (text: Buffer) => (message = (message + text.toString()).slice(0, MAX_MESSAGE_CHARACTERS)));
  const inputErrors: unknown[] = [];
  const source = Readable.from(input, { objectMode: false }).on('error', (error) => {
    inputErrors.push(error);
    child.stdin.end();
  });
  // Ignore write errors. The decompressor stops reading its stdin when it finds damage, and its exit code reports the
  // damage.
  source.pipe(child.stdin).on('error', () => undefined);
  try {
    const output: AsyncIterable<Buffer> = child.stdout;
    yield* output;
    await closed;
    if (inputErrors.length > 0) throw inputErrors[0];
    if (child.exitCode === 0) return;
    const reason = message.trim().split('\n')[0]?.replace(/[;.]$/, '') || `exit code ${child.exitCode}`;
    if (child.signalCode !== null || /memory/i.test(reason)) throw failure(child.signalCode ?? reason);
    throw new Error(reason);
  } finally {
    source.destroy();
    child.stdin.destroy();
    child.kill();
  }
}
