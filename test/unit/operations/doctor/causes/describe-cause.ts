import { describe, expect, it } from 'vitest';
import { catalogue } from '../../../../../src/operations/doctor/catalogue.ts';
import type { FindingCode } from '../../../../../src/operations/doctor/codes.ts';
import { examine } from '../../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import { type CheckName, checkNames, type Finding } from '../../../../../src/operations/doctor/report.ts';
import { faultsInOrder } from '../fix-order.ts';
import { faultsWithMissingVoter } from '../missing-voter.ts';
import { screenFaults, smallScreen } from '../screen-rules.ts';
import { faultsInPlaces } from '../setting-places.ts';

type Scene = () => Facts | Promise<Facts>;

/** Each key describes a situation, and completes the title "doctor reports CODE for …". */
interface Cases {
  /** The default is the checks in which the cause has detectors. */
  readonly checks?: readonly CheckName[];
  /** A case may also give the fields that the first finding must have. */
  readonly reports: Readonly<
    Record<string, Scene | readonly [Scene, Partial<Record<keyof Finding | 'check', unknown>>]>
  >;
  /** Situations that are close to the reported situations. */
  readonly ignores: Readonly<Record<string, Scene>>;
}

const checksOf = (code: FindingCode): CheckName[] =>
  checkNames.filter((name) => catalogue.some((cause) => cause.code === code && name in cause.detect));

/** A detector that throws reports nothing either, which must not count as ignoring a situation. */
const isThrown = ({ code, text }: Finding): boolean => code === 'not-checked' && !text.startsWith('not checked');

/** Tests one code, by running the checks that can report it. */
export function describeCause(code: FindingCode, { checks = checksOf(code), reports, ignores }: Cases): void {
  const findingsIn = async (scene: Scene) => (await examine(await scene(), checks)).findings;
  if (Object.keys(reports).length === 0 || Object.keys(ignores).length === 0)
    throw new Error(`${code} needs a case that reports it and a case that does not`);
  describe(code, () => {
    it.each(Object.entries(reports))(`doctor reports ${code} for %s`, async (_, given) => {
      const [scene, fields] = typeof given === 'function' ? [given, {}] : given;
      const facts = await scene();
      const { findings, results } = await examine(facts, checks);
      const screen = smallScreen({
        findings,
        results,
        isOk: findings.every(({ level }) => level === 'warn'),
        tookMs: 0,
      });
      expect(screenFaults(screen), screen).toEqual([]);
      expect(/^FAIL /m.test(screen), screen).toBe(findings.some(({ level }) => level === 'fail'));
      if (facts.node) expect(screen).not.toMatch(/on m1: .*\n.*doctor --local/);
      expect(await faultsInOrder(facts, checks)).toEqual([]);
      expect(await faultsWithMissingVoter(facts, checks)).toEqual([]);
      expect(await faultsInPlaces(facts, checks)).toEqual([]);
      expect(
        findings.find((finding) => finding.code === code),
        JSON.stringify(findings),
      ).toMatchObject({ code, ...fields });
    });

    it.each(Object.entries(ignores))(`doctor does not report ${code} for %s`, async (_, scene) => {
      expect((await findingsIn(scene)).filter((finding) => finding.code === code || isThrown(finding))).toEqual([]);
    });
  });
}
