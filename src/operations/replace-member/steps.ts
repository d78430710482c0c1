import { Deadline, messageOf, type ShellCommand, sleep } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type Client, ClientError, failedWith } from '../../client/index.ts';
import { mayHaveBeenApplied } from '../../client/outcome.ts';
import type { MemberAddResponse, MemberListResponse, MemberRemoveResponse } from '../../protocol/wire/index.ts';
import { type MetricsDependencies, readLinearizable, requestFailure } from '../cluster/index.ts';

export type ReplaceEvent =
  | { readonly kind: 'step' | 'waiting'; readonly text: string }
  | { readonly kind: 'added'; readonly response: MemberAddResponse; readonly name: string; readonly urls: string }
  | { readonly kind: 'promoted' | 'removed'; readonly id: bigint; readonly response: MemberRemoveResponse }
  | { readonly kind: 'moved'; readonly from: bigint; readonly to: bigint };

export interface ReplaceDependencies extends MetricsDependencies {
  readonly signal: AbortSignal;
  readonly onProgress: (event: ReplaceEvent) => void;
}

/** One change of the cluster. */
export interface Step {
  readonly title: string;
  /** The command that does the same by hand. */
  readonly command: () => ShellCommand;
  readonly run: (deps: ReplaceDependencies) => Promise<void>;
}

/** One step of a replacement, with the command that does the same by hand. */
interface StepReport {
  readonly title: string;
  readonly command: ShellCommand;
  readonly result: 'done' | 'failed' | 'not_started' | 'planned';
}

/** What `member replace` did, or with `--dry-run` would do. */
export interface ReplacementReport {
  readonly steps: readonly StepReport[];
  readonly isDryRun: boolean;
}

export interface ReplacementPlan {
  /** Whether the old member is in service. */
  readonly isRunning: boolean;
  /**
   * The endpoints of the running voters. They are used instead of the configured endpoint, which may belong to the
   * member that is removed.
   */
  readonly endpoints: readonly string[];
  readonly steps: readonly Step[];
}

/**
 * How long a step is retried. etcd refuses membership changes until all members have been connected for five seconds,
 * so a step may be refused right after the previous step.
 */
const CONNECTED_WITHIN_MS = 15_000;
const RETRY_MS = 500;

/** Runs the steps. Returns the result of each, and the error that ended the run early, if any. */
export async function replaceMember(
  deps: ReplaceDependencies,
  { endpoints, steps }: ReplacementPlan,
  { isDryRun }: { readonly isDryRun: boolean },
): Promise<{ readonly report: ReplacementReport; readonly failure: unknown }> {
  let client: Promise<Client> | undefined;
  const access = {
    ...deps.access,
    client: () => (client ??= deps.access.connect({ endpoints: [...new Set(endpoints)] })),
  };
  const results: StepReport['result'][] = [];
  let failure: unknown;
  try {
    for (const step of isDryRun ? [] : steps) {
      deps.onProgress({ kind: 'step', text: `${results.length + 1}/${steps.length} ${step.title}` });
      await runWhenConnected({ ...deps, access }, step);
      results.push('done');
    }
  } catch (error) {
    failure = error;
    results.push('failed');
  }
  const rest = isDryRun ? 'planned' : 'not_started';
  const reports = steps.map(({ title, command }, index) => ({
    title,
    command: command(),
    result: results[index] ?? rest,
  }));
  return { report: { steps: reports, isDryRun }, failure };
}

/**
 * Waits for a change of the member list. If its answer is lost, looks at the list.
 * @param find returns the answer that the list amounts to, or undefined if the list lacks the change
 * @throws OperationError `unknown-outcome`
 */
export async function settled<Response>(
  { access }: ReplaceDependencies,
  change: Promise<Response>,
  find: (list: MemberListResponse) => Response | undefined,
): Promise<Response> {
  return change.catch(async (error: unknown) => {
    if (error instanceof ClientError && !mayHaveBeenApplied(error)) throw error;
    const client = await access.client();
    // Before etcd 3.5, the member list is only up to date after a linearizable read.
    const list = await readLinearizable(client, access.freshBounds())
      .then(() => client.cluster.memberList({ linearizable: true }, access.freshBounds()))
      .catch(requestFailure);
    const response = list instanceof ClientError ? undefined : find(list);
    if (response !== undefined) return response;
    if (!(list instanceof ClientError || error instanceof ClientError)) throw error;
    // A list that lacks the change proves nothing, because the request may still be on its way.
    const details =
      list instanceof ClientError
        ? ['it is unknown whether this step was applied', ...list.details]
        : ['this step is not in the member list yet, but it may still be applied'];
    throw new OperationError('unknown-outcome', messageOf(error), { details, cause: error });
  });
}

async function runWhenConnected(deps: ReplaceDependencies, step: Step): Promise<void> {
  const deadline = Deadline.after(CONNECTED_WITHIN_MS);
  for (;;) {
    deps.signal.throwIfAborted();
    try {
      return await step.run(deps);
    } catch (error) {
      if (!failedWith(requestFailure(error), 'unhealthy') || deadline.hasPassed) throw error;
    }
    await sleep(RETRY_MS, deps.signal);
  }
}
