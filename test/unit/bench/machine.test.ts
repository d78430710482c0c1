import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { linkageOf, type ProcessorTime, Quiet } from '../../bench/machine.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

describe('whether a machine is quiet', () => {
  const quietFor = (...times: readonly ProcessorTime[]): Quiet => {
    let at = 0;
    return new Quiet(() => times[at++] ?? times.at(-1) ?? { total: 0, idle: 0, stolen: 0 });
  };

  it('the benchmark prints no warning on an idle machine', async () => {
    const quiet = quietFor(
      { total: 0, idle: 0, stolen: 0 },
      { total: 0, idle: 0, stolen: 0 },
      { total: 100, idle: 95, stolen: 1 },
    );
    expect(await quiet.look('a part', 0)).toBeUndefined();
    expect(quiet.warnings()).toEqual([]);
  });

  it('the benchmark warns if other processes or other virtual machines use the CPU', async () => {
    const quiet = quietFor(
      { total: 0, idle: 0, stolen: 0 },
      { total: 100, idle: 100, stolen: 0 },
      { total: 200, idle: 160, stolen: 0 },
      { total: 1000, idle: 900, stolen: 50 },
    );
    expect(await quiet.look('a part', 0)).toBe('The machine is busy: others use 40% of its processors.');
    expect(quiet.warnings()).toEqual([
      'The machine was busy; before these parts others used so much of its processors: a part 40%.',
      "The host gave 5% of the processors' time to other machines.",
    ]);
  });
});

describe('how an executable is linked', () => {
  const directory = temporaryFolder('bench-');
  const file = (types: readonly number[]): string => {
    const head = Buffer.alloc(64 + 56 * types.length);
    head.write('\x7fELF\x02\x01', 'latin1');
    head.writeBigUInt64LE(64n, 32);
    head.writeUInt16LE(56, 54);
    head.writeUInt16LE(types.length, 56);
    for (const [index, type] of types.entries()) head.writeUInt32LE(type, 64 + 56 * index);
    const path = join(directory, types.join('-'));
    writeFileSync(path, head);
    return path;
  };

  it("the benchmark detects static or dynamic linking from an executable's program headers", () => {
    expect(linkageOf(file([6, 1, 1]))).toBe('statically');
    expect(linkageOf(file([6, 3, 1]))).toBe('dynamically');
    expect(linkageOf('package.json')).toBeNull();
  });
});
