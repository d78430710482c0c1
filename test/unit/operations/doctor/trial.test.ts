/** A fix that edits the definition is printed only if the edited copy passes the checks of a definition. */
import { describe, expect, it } from 'vitest';
import type { Edits } from '../../../../src/host/machine/facts/index.ts';
import type { FindingCode } from '../../../../src/operations/doctor/codes.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import { tried } from '../../../../src/operations/doctor/trial.ts';
import { fixLines, fixText } from '../../../support/advice.ts';
import { emptyData, noPeerAnswers, peerUrl, stoppedNode } from './causes/scenes.ts';
import { type Flags, settingsOf } from './node-facts.ts';
import { command, inTurn, phrase } from '../../../../src/operations/doctor/fix.ts';

const newMember = (flags: Flags) => stoppedNode({ settings: settingsOf(flags), data: emptyData, ...noPeerAnswers })();
const listOf = (...names: string[]): string => names.map((name, at) => `${name}=${peerUrl(at + 1)}`).join(',');
const CLONED = { name: 'db', 'initial-cluster': listOf('db', 'db', 'db') };

/** Returns the fix that is printed if a cause proposes these edits. */
async function proposing(flags: Flags, code: FindingCode, edits: Edits): Promise<string | undefined> {
  const fix = phrase`set ${{ kind: 'edit', edits, placeholder: 'ADDRESS', text: '--something, in any words' }}`;
  return fixText((await tried(newMember(flags), { check: 'node', level: 'fail', code, text: '', fix })).fix ?? '');
}

describe('the trial of a fix', () => {
  it.each([0, 1, 2])('doctor withholds a fix of several steps if step %i is a harmful edit', async (position) => {
    const edit = (edits: Edits) => ({ kind: 'edit', edits, text: 'set a flag' }) as const;
    const harmless = [command('systemctl stop etcd'), edit({ 'snapshot-count': '5' })];
    const fix = inTurn(...harmless.toSpliced(position, 0, edit({ 'heartbeat-interval': '500' })));
    const finding = await tried(newMember({}), {
      check: 'node',
      level: 'fail',
      code: 'setting-refused',
      text: '',
      fix,
    });
    expect(fixText(finding.fix ?? '')).toMatch(/by hand.*election timeout/);
  });

  it.each([
    ['keeps only its own URL of three with one name', CLONED, { 'initial-cluster': listOf('db') }, /would split/],
    [
      'takes the place of another member',
      {},
      { 'initial-cluster': `m1=${peerUrl(1)},m2=${peerUrl(2)},m3=${peerUrl(4)}` },
      /lacks m3=/,
    ],
    [
      'changes the peer URL, but not its entry',
      {},
      { 'initial-advertise-peer-urls': peerUrl(7) },
      /for this member, but/,
    ],
    ['listens at an address of another host', {}, { 'listen-peer-urls': peerUrl(2) }, /not an address of this node/],
    ['listens at a name', {}, { 'listen-peer-urls': 'https://m1.example:2380' }, /only at IP addresses/],
    ['listens twice at one port', {}, { 'listen-metrics-urls': 'http://0.0.0.0:2379' }, /already in use/],
    ['makes the election timeout too short', {}, { 'heartbeat-interval': '500' }, /election timeout/],
    ['gives it a name in capitals that the list lacks', {}, { name: 'MASTER' }, /lacks its name MASTER/],
    ['leaves its own cause as it is', { 'election-timeout': '10' }, { 'snapshot-count': '5' }, /election timeout/],
  ] as const)('doctor withholds an edit that %s', async (_, flags, edits, objection) => {
    const fix = await proposing(flags, 'setting-refused', edits);
    expect(fix).toMatch(/^correct --[\w-]+ by hand/);
    expect(fix).toMatch(objection);
  });

  it.each([
    [
      'cures its cause, although the definition has another fault',
      { 'election-timeout': '10', name: 'x' },
      { 'election-timeout': '1000' },
    ],
    [
      'cures the second of three faults that one finding names',
      {
        'listen-peer-urls': 'https://a.example:2380',
        'listen-client-urls': 'https://b.example:2379,https://c.example:2379,https://d.example:2379',
      },
      { 'listen-client-urls': 'https://b.example:2379,https://d.example:2379' },
    ],
    [
      'moves the address of a member whose name others have too',
      { ...CLONED, 'initial-advertise-peer-urls': peerUrl(7), 'initial-cluster': `db=${peerUrl(7)},db=${peerUrl(2)}` },
      { 'initial-advertise-peer-urls': peerUrl(1), 'initial-cluster': listOf('db', 'db') },
    ],
    ['has a placeholder', {}, { 'initial-advertise-peer-urls': 'https://ADDRESS:2380' }],
  ] as const)('doctor prints an edit that %s', async (_, flags, edits) => {
    expect(await proposing(flags, 'setting-refused', edits)).toMatch(/^set --/);
  });
});

describe("the fixes of a new member's own entry", () => {
  const firstFinding = async (flags: Flags) => (await examine(newMember(flags), ['node'])).findings[0];

  it.each([
    [
      'members with one name get distinct names',
      CLONED,
      { name: 'db-1', 'initial-cluster': listOf('db-1', 'db-2', 'db-3') },
    ],
    ["a member with another member's name gets the name of its own entry", { name: 'm2' }, { name: 'm1' }],
    [
      'a name that the list lacks takes the place of the name at its URL',
      { name: 'x' },
      { 'initial-cluster': `m2=${peerUrl(2)},m3=${peerUrl(3)},x=${peerUrl(1)}` },
    ],
  ])('%s', async (_, flags, edits) => {
    const expected = Object.entries(edits).map(([flag, value]) => ({ flag, value }));
    expect(await firstFinding(flags)).toMatchObject({ code: 'initial-cluster-differs', edits: expected });
  });

  it('doctor suggests no edit if it cannot tell which of three entries with one name is its own', async () => {
    const found = await firstFinding({ ...CLONED, 'initial-advertise-peer-urls': peerUrl(7) });
    expect([found?.edits, found?.fix]).toEqual([undefined, expect.stringContaining('nothing shows which')]);
  });

  it.each([
    ['has no host', 'https://:2380'],
    ['was forgotten', undefined],
    ['has the client port', 'https://10.0.0.1:2379'],
    ["is another member's", peerUrl(2)],
  ])('the listener confirms --initial-cluster against an advertised URL that %s', async (_, url) => {
    const found = await firstFinding({ 'initial-advertise-peer-urls': url });
    expect(found?.edits).toEqual([{ flag: 'initial-advertise-peer-urls', value: peerUrl(1) }]);
  });

  it.each([
    ['both peer flags were forgotten', undefined, undefined],
    ['both peer flags have localhost', 'https://localhost:2380', 'https://localhost:2380'],
    ['the member listens at both URLs', `${peerUrl(1)},https://10.0.0.1:2390`, 'https://10.0.0.1:2390'],
    ['the member listens at neither URL', 'https://10.0.0.1:2391', 'https://10.0.0.1:2390'],
  ])('doctor shows both peer URLs and prints no edit if %s', async (_, listened, advertised) => {
    const found = await firstFinding({ 'listen-peer-urls': listened, 'initial-advertise-peer-urls': advertised });
    expect([found?.edits, found?.text]).toEqual([
      undefined,
      expect.stringContaining(`${peerUrl(1)} for this member, but`),
    ]);
  });
});

it('a fix is one line in a pipe, and its commands and listed edits begin lines of their own on a terminal', () => {
  const list = { kind: 'edit', edits: {}, text: 'edit:', list: ['set --a=1; 2', 'set --b=2'] } as const;
  const fix = inTurn(phrase`run ${command('mv a b')}`, undefined, list, 'start', 'look');
  expect(fixText(fix)).toBe('run `mv a b`; then edit: (1) set --a=1; 2 (2) set --b=2; then start; then look');
  expect(fixLines(fix).map(({ text }) => text)).toEqual([
    'run',
    'mv a b',
    'then edit:',
    '(1) set --a=1; 2',
    '(2) set --b=2',
    'then start; then look',
  ]);
});
