/** The rule for fixes while a voter is down. `describeCause` applies it to every scene of the catalogue. */
import { followsLeader } from '../../../../src/operations/cluster/index.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import type { CheckName } from '../../../../src/operations/doctor/report.ts';
import { down } from './facts.ts';

/** The words decide, so that the rule does not depend on what a cause declares. A setting needs a restart too. */
const STOPS =
  /\b(stop|restart)\b(?! (their containers|the client|a client|the API|kube-))|\bdefrag\b|upgrade|\b(start|bring) (it|all)\b|\b(raise|set|remove) (--(?!etcd-)|the limit|or remove)/i;

/** These fixes end an outage, or save data that any restart would erase. */
const CURES = ['alarm-nospace', 'separate-clusters'];
const RESCUES = ['data-outside-volumes', 'data-disk-missing'];

/** Adds a voter that is down to a scene in which all voters work, and returns the fixes that disregard that voter. */
export async function faultsWithMissingVoter(scene: Facts, checks: readonly CheckName[]): Promise<string[]> {
  const states = await scene.states();
  const voters = states.filter(({ member }) => !member.isLearner);
  if (voters.length === 0 || !voters.every(followsLeader) || scene.isBehindProxy) return [];
  const lost = { ...down(9, 'https://10.0.0.9:2379'), connection: { witness: 'm1', isUp: false } };
  const facts = { ...scene, members: [...scene.members, lost.member], states: async () => [...states, lost] };
  const { findings } = await examine(facts, [...new Set([...checks, 'members' as const])]);
  const returnAt = findings.findIndex(({ member, level }) => member === 'm9' && level === 'fail');
  return findings.flatMap(({ code, member, fix = '', nextStep }, at) => {
    const isOfVoter = member === undefined || voters.some((each) => each.member.name === member);
    if (!isOfVoter || !STOPS.test(fix) || CURES.includes(code)) return [];
    const waits = [fix, nextStep?.lines[0]?.text].every((text) => text?.startsWith('wait until m9 is back'));
    if (!waits) return `${code} does not wait: ${fix}`;
    return at < returnAt && !RESCUES.includes(code) ? `${code} comes before the voter that is down` : [];
  });
}
