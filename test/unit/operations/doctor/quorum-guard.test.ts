/** Which states of the voters make a fix wait. `describeCause` goes through the causes. */
import { expect, it } from 'vitest';
import { type Cause, failure, warning } from '../../../../src/operations/doctor/cause.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { KnownMember } from '../../../../src/operations/doctor/evidence/reach.ts';
import { onHost } from '../../../../src/operations/doctor/fix.ts';
import { failing, failedWith, neverStarted } from './causes/scenes.ts';
import { factsOf, memberOf, up } from './facts.ts';

const restart = { summary: '', disk: () => ({ subject: memberOf(1), text: '', fix: onHost('restart it') }) };
const tuning = warning('slow-wal-fsync', restart);
const expiry = failure('certificate-expired', restart);
const leaderless = (id: number) => up(id, { leader: 0n });
const third = (state: KnownMember) => [up(1), up(2), state];

it.each<[string, Cause, KnownMember[], string | undefined]>([
  ['a voter is down', tuning, third(failing(3)), 'm3 is'],
  ['a voter is cut off', tuning, third(leaderless(3)), 'm3 is'],
  ['a voter has never started', tuning, third(neverStarted(3)), 'https://10.0.0.3:2380 is'],
  ['one of five voters is down', tuning, [...third(failing(3)), up(4), up(5)], 'm3 is'],
  ['the quorum is lost', tuning, [leaderless(1), failing(2), failing(3)], 'm2, m3 are'],
  ['a certificate has expired, and a voter is down', expiry, third(failing(3)), 'm3 is'],
  ['all voters work', tuning, third(up(3)), undefined],
  ['a learner is missing', tuning, third(neverStarted(3, true)), undefined],
  ['a voter is only out of reach', tuning, third(failing(3, { connection: { witness: 'm1', isUp: true } })), undefined],
  ['a voter only refuses this client', tuning, third(failing(3, { error: failedWith('', 'certificate') })), undefined],
  ['the member itself is down', tuning, [failing(1), up(2), up(3)], undefined],
  ['its certificate may shut the other voter out', expiry, third(leaderless(3)), undefined],
  ['its failure may have ended the quorum', expiry, [leaderless(1), leaderless(2), failing(3)], undefined],
])('a restart waits only for a missing voter that it cannot bring back: %s', async (_, cause, states, awaited) => {
  const { findings } = await examine(factsOf(states), ['disk'], { causes: [cause] });
  const { fix = '', nextStep } = findings.find(({ code }) => code === cause.code)!;
  expect(/^wait until (.*) back/.exec(fix)?.[1]).toBe(awaited);
  expect(nextStep?.isOnHost).toBe(true);
});

it('a restart waits for a member that is down behind a proxy', async () => {
  const hiddenPeers = async () => [{ id: 3n, isUp: false, isMember: true }];
  const { findings } = await examine(factsOf([up(1), up(2)], { isBehindProxy: true, hiddenPeers }), ['disk'], {
    causes: [tuning],
  });
  expect(findings[0]?.fix).toMatch(/^wait until 3 is back/);
});
