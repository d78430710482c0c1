import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { openPipe } from '../../../../../src/protocol/grpc/server/index.ts';
import { until } from '../../../../support/until.ts';

const read = async (end: AsyncIterable<Buffer>): Promise<string> => {
  const parts: Buffer[] = [];
  for await (const part of end) parts.push(part);
  return Buffer.concat(parts).toString();
};

describe('openPipe', () => {
  it('an in-memory pipe delivers all bytes in both directions before it ends', async () => {
    const { near, far } = openPipe();
    far.write('back');
    near.end('there');
    expect(await Promise.all([read(near), read(far)])).toEqual(['back', 'there']);
    expect([near.bytesRead, far.bytesRead]).toEqual([4, 5]);
  });

  it('an in-memory pipe copies the bytes that are written to it', async () => {
    const { near, far } = openPipe();
    const bytes = Buffer.from('kept');
    near.write(bytes);
    bytes.fill(0);
    near.end();
    expect(await read(far)).toBe('kept');
  });

  it('an in-memory pipe makes the writer wait until the reader reads', async () => {
    const { near, far } = openPipe();
    let written = 0;
    const block = Buffer.alloc(16 * 1024);
    for (let turn = 0; turn < 1000 && near.write(block, () => (written += 1)); turn += 1);
    await new Promise((resolve) => setImmediate(resolve));
    expect(written).toBeLessThan(10);
    near.end();
    far.resume();
    await until(() => near.writableFinished);
  });

  it.each(['near', 'far'] as const)('destroying the %s end of an in-memory pipe closes both ends', async (which) => {
    const pipe = openPipe();
    const other = pipe[which === 'near' ? 'far' : 'near'];
    other.write(Buffer.alloc(1024 * 1024));
    pipe[which].destroy();
    await until(() => other.destroyed);
    expect(pipe[which].destroyed).toBe(true);
  });

  it('an in-memory pipe keeps the process alive unless unref() was called on both ends', () => {
    const door = fileURLToPath(new URL('../../../../../src/protocol/grpc/server/index.ts', import.meta.url));
    const script = (hold: string): string => `
      import { openPipe } from ${JSON.stringify(door)};
      const { near, far } = openPipe();
      ${hold}
      process.on('exit', () => console.log('ended'));`;
    const run = (hold: string): string =>
      execFileSync(process.execPath, ['--input-type=module', '-e', script(hold)], {
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
      });
    expect(run('')).toBe('ended\n');
    expect(run('near.ref(); setTimeout(() => { console.log("held"); near.unref(); }, 50).unref();')).toBe(
      'held\nended\n',
    );
    expect(run('near.ref(); setTimeout(() => { console.log("held"); far.destroy(); }, 50).unref();')).toBe(
      'held\nended\n',
    );
  });
});
