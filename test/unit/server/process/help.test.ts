import { describe, expect, it } from 'vitest';
import { FLAGS, OBSOLETE_FLAGS } from '../../../../src/server/process/flags/table.ts';
import { helpText } from '../../../../src/server/process/help.ts';
import { findReleases } from '../../../support/servers/binaries.ts';
import { run } from '../../../support/processes/run.ts';

describe('the help of the server', () => {
  it("the server's help lists every flag once and says whether it is supported", () => {
    const help = helpText();
    for (const { name } of FLAGS)
      expect(help.split(`--${name} `).length + help.split(`--${name}\n`).length).toBeGreaterThan(2);
    expect(help).toContain('Not supported: tracing is not implemented.');
    expect(new Set(FLAGS.map(({ name }) => name)).size).toBe(FLAGS.length);
    expect(FLAGS.filter(({ name }) => OBSOLETE_FLAGS.has(name))).toEqual([]);
  });
});

const newest = findReleases().at(-1);
describe('the flags of a real etcd', () => {
  it('the server knows every flag of a real etcd, except the flags removed in etcd 3.6 and 3.7', async ({ skip }) => {
    skip(newest === undefined, 'needs a real etcd');
    const { stdout } = await run({ argv: [newest?.etcd ?? '', '--help'] });
    const theirs = [...stdout.toString().matchAll(/^ {2}--([a-z0-9-]+)/gm)].map(([, name]) => name ?? '');
    expect(theirs.length).toBeGreaterThan(80);
    const known = new Set(FLAGS.map(({ name }) => name));
    const unknown = theirs.filter((name) => !known.has(name) && !name.startsWith('experimental-'));
    expect(unknown.sort()).toEqual(GONE_AFTER_3_5.filter((name) => theirs.includes(name)));
  });
});

const GONE_AFTER_3_5 = [
  'config-file',
  'discovery',
  'discovery-proxy',
  'enable-v2',
  'proxy',
  'proxy-dial-timeout',
  'proxy-failure-wait',
  'proxy-read-timeout',
  'proxy-refresh-interval',
  'proxy-write-timeout',
  'version',
];
