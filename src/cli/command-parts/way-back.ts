/**
 * The way back from a job of several transactions. An exact undo needs the revision of each transaction, which a killed
 * job never prints, and which a job with an unanswered write does not know. The revision before the job is always known.
 */
import { counted } from '../../base/text/plural.ts';
import { advice, etcdctl, explained, type ShellCommand } from '../../base/index.ts';
import type { Outcome, RunControl } from '../../operations/guarded-writer/index.ts';
import type { Context } from '../program/context.ts';
import type { RangeWords } from './undo-hint.ts';

const INCLUDES_OTHERS = "That plan also reverts other clients' changes since then";

export class WayBack {
  readonly #context: Context;
  readonly #ranges: () => readonly RangeWords[];
  #hasAnnounced = false;

  /** @param ranges cover every key that the job may change, in the order in which they have to be reverted */
  constructor(context: Context, ranges: () => readonly RangeWords[]) {
    this.#context = context;
    this.#ranges = ranges;
  }

  /** Call this just before the first write. From then on, a signal or a hangup ends the job between two transactions. */
  begin(): Required<RunControl> {
    const onSeveral = (before: bigint): void => {
      this.#hasAnnounced = true;
      const plans = this.#commands(before, true).map((plan) => advice`to see the plan for going back: ${plan}`);
      this.#context.report(
        explained(`this takes several transactions after revision ${before}`, [...plans, INCLUDES_OTHERS]),
      );
    };
    return { signal: this.#context.io.interrupts('with-hangup'), onSeveral };
  }

  /** Shows the way back if a write may still arrive. Returns false if the exact undo is complete instead. */
  showIfUncertain({ revisions, before, stop }: Outcome): boolean {
    if (before === undefined && this.#hasAnnounced)
      this.#context.report('do not use the plan above: the cluster was restored, so that revision now has other data');
    if (before === undefined || stop === undefined || stop.uncertain.length === 0) return false;
    const headline = `after ${counted(revisions.length, 'transaction')}, one more write may still arrive, so no undo by revisions is complete`;
    this.#context.report(
      explained(headline, [
        ...this.#commands(before, true).map(
          (plan) => advice`when the cluster answers again, see the plan for going back: ${plan}`,
        ),
        INCLUDES_OTHERS,
        ...this.#commands(before, false).map((command) => advice`to apply it: ${command}`),
      ]),
    );
    return true;
  }

  #commands(toRev: bigint, dryRun: boolean): ShellCommand[] {
    return this.#ranges().map(({ args, prefix, fromKey }) => {
      const isAll = args.length === 0;
      const allowPartialNames = prefix && /[^/]$/.test(args[0] ?? '');
      const flags = { prefix: prefix || isAll, fromKey, toRev, allowPartialNames, dryRun };
      return etcdctl`rollback ${isAll ? [''] : args} ${flags}`;
    });
  }
}
