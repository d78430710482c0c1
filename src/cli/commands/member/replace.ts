import { findMember, memberName } from '../../cluster/find-member.ts';
import { planReplacement } from '../../cluster/replacement/plan.ts';
import { reportSteps, runSteps } from '../../cluster/replacement/steps.ts';
import { type MemberState, surveyMembers } from '../../cluster/survey.ts';
import { defineCommand } from '../../command.ts';
import { confirm } from '../../confirm.ts';
import type { Context } from '../../context.ts';
import { badArgs, CliError } from '../../errors.ts';
import { ExitCode } from '../../exit-codes.ts';
import { bool, duration, string } from '../../flags/index.ts';
import { memberIdArgument, only } from '../arguments.ts';
import { peerUrls, peerUrlsFlag } from './peer-urls.ts';

const flags = {
  peerUrls: peerUrlsFlag,
  name: string('', 'name of the new member (default: that of the old one, if it is down)'),
  wait: duration('10m', 'how long to wait until the new member has started and caught up'),
  dryRun: bool(false, 'print the steps and do nothing'),
} as const;

interface Options {
  readonly text: string;
  readonly peerURLs: readonly string[];
  readonly name: string;
  readonly waitMs: number;
  readonly isDryRun: boolean;
}

async function run(context: Context, { text, peerURLs, name, waitMs, isDryRun }: Options): Promise<void> {
  const { members, member } = await findMember(context, text, memberIdArgument);
  const states = await surveyMembers(context, members);
  const old = states.find((state) => state.member === member);
  if (old === undefined) throw new CliError(ExitCode.Error, `there is no member ${text}`);
  const isDown = old.error !== undefined;
  const newName = name || (isDown ? old.member.name : '');
  if (newName === '') {
    throw badArgs(
      `the new member needs a name of its own: ${memberName(old.member)} ${isDown ? 'has none' : 'is running'}, give --name`,
    );
  }
  requireQuorum(old, states);
  const steps = planReplacement(old, states, { name: newName, peerURLs, waitMs });
  if (isDryRun) return context.print.replacement({ steps: reportSteps(steps, 0, 'planned'), isDryRun });
  const state = isDown ? 'does not answer' : 'is running';
  await confirm(context.io, context.settings.yes, { text: `${memberName(old.member)} ${state}. Replace it?` });
  await runSteps(context, steps);
}

/** Every step needs the votes of a majority. @throws {CliError} exit code 1 without one */
function requireQuorum(old: MemberState, states: readonly MemberState[]): void {
  const voters = states.filter(({ member }) => !member.isLearner);
  const others = voters.filter((state) => state !== old);
  const up = others.filter(({ error }) => error === undefined);
  const needed = Math.floor(voters.length / 2) + 1;
  const votes = up.length + (old.error === undefined && !old.member.isLearner ? 1 : 0);
  if (votes >= needed) return;
  const down = others.filter(({ error }) => error !== undefined).map(({ member }) => memberName(member));
  throw new CliError(ExitCode.Error, `${votes} of ${voters.length} voting members answer, and ${needed} are needed`, {
    details: [`${down.join(', ')} ${down.length === 1 ? 'does' : 'do'} not answer: start them first`],
  });
}

export const command = defineCommand({
  usage: '<member: ID, name or peer URL> --peer-urls=<URL> [options]',
  long: `Replace a member by a new one, which is added as a learner and promoted when it has caught up.

Start the new etcd with the settings that the command prints. A member that is down is removed first;
one that is running is removed last, when the new member has been promoted.`,
  flags,
  mutatesCluster: ({ isDryRun }) => !isDryRun,
  prints: () => ['line', 'replacement'],
  options: (values, invocation): Options => ({
    text: only(invocation, 'member ID is not provided'),
    peerURLs: peerUrls(values.peerUrls),
    name: values.name,
    waitMs: values.wait,
    isDryRun: values.dryRun,
  }),
  run,
});
