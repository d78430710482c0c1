/** How a cause is defined. docs/internals/doctor.md shows an example. */
import type { LogEvent, RuleName } from '../../host/etcd-log/index.ts';
import type { FindingCode } from './codes.ts';
import type { Evidence, Facts } from './evidence/facts.ts';
import type { Risk } from './evidence/risk.ts';
import type { Subject } from './evidence/subject.ts';
import { flatMapAsync } from './lists.ts';
import type { Brief, CheckName, Level, Values } from './report.ts';
import type { Fix } from './fix.ts';

export type Fault = Readonly<Record<string, string | number | readonly string[]>>;

/** One occurrence of a cause. */
export interface Detection {
  /** Absent if the finding concerns the whole cluster or this client. */
  readonly subject?: Subject | undefined;
  /** The default is the level of the cause. */
  readonly level?: Level | undefined;
  readonly text: string;
  readonly fix?: Fix | undefined;
  readonly values?: Values | undefined;
  readonly brief?: Brief | undefined;
  /** Whether the detection explains the line with which etcd has ended. It then comes before mere inferences. */
  readonly explainsEnd?: boolean | undefined;
  /** The line of the log from which the detection comes, and its rule. */
  readonly logged?: Pick<LogEvent, 'rule' | 'line'> | undefined;
  /** The errors with which etcd would end, if the detection infers a failed start from the node's state. */
  readonly predicts?: readonly (RuleName | RegExp)[] | undefined;
  /** The wrong values, for each fault that the text names. The trial of a fix tells old and new faults apart by them. */
  readonly faults?: readonly Fault[] | undefined;
  /** Whether this occurrence is only advice, although its cause is a warning. */
  readonly isAdvice?: boolean | undefined;
  /** Whether the fix says to leave etcd stopped. The other findings about this host would start it, and are left out. */
  readonly retiresHost?: true | undefined;
  /** Set if the fix was made for this risk to the member's data, so that the data guard does not weigh it again. */
  readonly risk?: Risk['kind'] | undefined;
  /** The detection is left out if another check reports a failure with one of these codes in the same subject. */
  readonly coveredBy?: readonly FindingCode[] | undefined;
}

/** `false` and undefined mean that nothing was found, so that a detector can return `condition && detection`. */
export type Detections = Detection | false | undefined | readonly Detections[];

export type Detector = (facts: Facts) => Detections | Promise<Detections>;

/**
 * The detectors, by the check that runs them, with the most exact first. If several checks find the cause in the same
 * subject, only the first of these checks reports it.
 */
type Detectors = { readonly [Check in CheckName]?: Detector | readonly Detector[] };

interface Description {
  /** The description in the manual's table of codes. */
  readonly summary: string;
  /** The symptoms that this cause can have. The symptoms of these symptoms need not be listed. */
  readonly explains?: readonly FindingCode[] | undefined;
  /** Whether this symptom is left out if the check `node` or `log` finds a failure that explains it. */
  readonly isLastResort?: true | undefined;
  /** Whether the cause comes before all findings of its level, because their fixes would mislead or do harm. */
  readonly comesFirst?: true | undefined;
  /** Whether the cause comes after all findings of its level, because it is never the reason for an incident. */
  readonly comesLast?: true | undefined;
}

export interface Cause extends Description {
  readonly code: FindingCode;
  /** A detection with a lower level is a mild form of the cause, and explains no symptom. */
  readonly level: Level;
  readonly isAdvice: boolean;
  readonly detect: Detectors;
}

const definer =
  (level: Level, isAdvice = false) =>
  (code: FindingCode, definition: Description & Detectors): Cause => {
    const { summary, explains, isLastResort, comesFirst, comesLast, ...detect } = definition;
    return { code, level, isAdvice, summary, explains, isLastResort, comesFirst, comesLast, detect };
  };

export const failure = definer('fail');
export const warning = definer('warn');
/** A warning that a healthy cluster can get too. Advice never fails a run, even with `--strict`. */
export const advisory = definer('warn', true);

/** An item of evidence. Its subject and its values are the defaults for the detections that are made from it. */
type Examined = object & Pick<Detection, 'subject' | 'values'>;

type Describe<Item> = (item: Item, facts: Facts) => Detections | Promise<Detections>;

/** A detector that examines each item of some evidence. */
export const forEach =
  <Item extends Examined>(evidence: Evidence<readonly Item[]>, describe: Describe<Item>): Detector =>
  async (facts) =>
    flatMapAsync(await evidence(facts), async (item) =>
      listed(await describe(item, facts)).map((each) => ({ subject: item.subject, values: item.values, ...each })),
    );

export type Classified = Examined & { readonly kind: string };

/** A detector that describes one of the exclusive outcomes of a classifier. */
export function when<Item extends Classified, Kind extends Item['kind']>(
  evidence: Evidence<readonly Item[]>,
  kind: Kind,
  describe: Describe<Item & { readonly kind: Kind }>,
): Detector {
  const isWanted = (item: Item): item is Item & { readonly kind: Kind } => item.kind === kind;
  return forEach(evidence, (item, facts) => isWanted(item) && describe(item, facts));
}

export function listed(found: Detections): Detection[] {
  if (!found) return [];
  return 'text' in found ? [found] : found.flatMap(listed);
}
