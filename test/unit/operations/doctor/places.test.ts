/** The fixes that the scenes of `describeCause` do not reach name the right place too. */
import { expect, it } from 'vitest';
import { bare } from '../../../../src/base/index.ts';
import { wordings } from '../../../../src/operations/doctor/advice/log-wording/index.ts';
import { RELOAD_REMARK, runSystemctl } from '../../../../src/host/machine/facts/index.ts';
import { inTurn } from '../../../../src/operations/doctor/fix.ts';
import { placed } from '../../../../src/operations/doctor/places.ts';
import { fixLines, fixText } from '../../../support/advice.ts';
import { neverStarted } from './causes/scenes.ts';
import { examine, factsOf, up } from './facts.ts';
import { nodeOf } from './node-facts.ts';
import { faultsInPlace, flagsIn, PLACES, withPlace, wordsIn } from './setting-places.ts';

it.each(PLACES)('the fix for each line of the log names the place of its settings: %s', (place) => {
  const facts = factsOf(undefined, { node: withPlace(nodeOf(), place) });
  const fixes = Object.values(wordings)
    .map((wording) => wording({ setting: 'a setting', who: 'm2', release: '3.5', inspect: bare('inspect') }).fix)
    .filter((fix) => flagsIn(wordsIn(fixLines(fix))).length > 0)
    .map((fix) => placed(facts, { check: 'log', code: 'setting-refused', level: 'fail', text: '', fix }).fix ?? '');
  expect(fixes).not.toEqual([]);
  expect(fixes.flatMap((fix) => faultsInPlace(wordsIn(fixLines(fix)), place))).toEqual([]);
});

it.each([
  ['flag', /once with --force-new-cluster=true \(in .*etcd.service/],
  ['variable', /once with ETCD_FORCE_NEW_CLUSTER=true \(in .*member.env\)/],
  ['key', /once with force-new-cluster: true \(in .*member.yml\)/],
  ['manifest', /once with --force-new-cluster=true \(in .*etcd.yaml\)/],
  [undefined, /once with --force-new-cluster \(or force-new-cluster: true in its configuration file/],
] as const)('a setting for a single start is written as the member reads it: %s', async (place, setting) => {
  const facts = factsOf([up(1, { leader: 0n }), neverStarted(2)], { node: place && withPlace(nodeOf(), place) });
  const fix = (await examine(facts, 'members')).findings[0]?.fix;
  expect(fix).toMatch(setting);
  // Nothing shows how the other host is configured.
  expect(fix).toContain('and --initial-cluster-state=existing --initial-cluster=');
});

it('a fix names daemon-reload once, after its edits', () => {
  const advice = { ...nodeOf().advice, reload: runSystemctl('daemon-reload') };
  const edit = { kind: 'edit', edits: {}, text: `edit etcd.service${RELOAD_REMARK}` } as const;
  const facts = factsOf(undefined, { node: nodeOf({ advice }) });
  const texts = [inTurn(edit, edit, advice.reload), edit].map((fix) =>
    fixText(placed(facts, { check: 'node', code: 'setting-refused', level: 'fail', text: '', fix }).fix ?? ''),
  );
  expect(texts).toEqual(['edit etcd.service; then edit etcd.service; then run `systemctl daemon-reload`', edit.text]);
});
