import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { etcdctl, etcdctlAt, etcdutl, rawTextBytes } from '../../../../src/base/index.ts';
import { textOf } from '../../../support/advice.ts';
import { printedArguments } from '../../../support/printed-commands.ts';

describe('a printed command', () => {
  it('a suggested command includes only the flags that are set', () => {
    expect(
      textOf(etcdutl`salvage ${'my dir'} ${{ walDir: 'w', allEntries: true, base: undefined, force: false }}`),
    ).toBe("etcdutl salvage 'my dir' --wal-dir=w --all-entries");
  });

  it('a suggested command puts operands that look like flags after --, and all flags before it', () => {
    expect(textOf(etcdctlAt({ user: 'u' })`get ${['-a', 'b']} --rev ${5n} -w json --keys-only`)).toBe(
      'etcdctl get --rev 5 -w json --keys-only --user=u -- -a b',
    );
    expect(textOf(etcdutl`snapshot status ${'-'}`)).toBe('etcdutl snapshot status -');
  });

  it("a suggested command with its own --endpoints does not inherit the current connection's SRV discovery flags", () => {
    const connection = { discoverySrv: 'example.com', discoverySrvName: 'x', cacert: 'ca' };
    expect(textOf(etcdctlAt(connection)`defrag --endpoints=${'127.0.0.1:1'}`)).toBe(
      'etcdctl defrag --endpoints=127.0.0.1:1 --cacert=ca',
    );
  });

  it('a suggested command is quoted so that bash passes any bytes in its arguments unchanged', async () => {
    const bytes = fc.oneof(fc.uint8Array({ min: 1 }), fc.string({ unit: 'grapheme-ascii' }).map(rawTextBytes));
    const keys = await fc.sample(bytes, { seed: 1, numRuns: 200 });
    const passed = printedArguments(textOf(etcdctl`get ${'-x'} ${keys}`)).slice(3);
    expect(passed.map((key) => [...rawTextBytes(key)])).toEqual(keys.map((key) => [...key]));
  });
});
