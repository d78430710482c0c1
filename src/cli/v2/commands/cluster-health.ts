import { formatId } from '../../../base/etcd/member-ids.ts';
import { sleep } from '../../../base/index.ts';
import { within } from '../../../client/index.ts';
import { isHealthy, membersApi, NoV2Api, type V2Client, V2Error, type V2Member } from '../../../client/v2/index.ts';
import { SilentExit } from '../../errors/errors.ts';
import { bool } from '../../flags/index.ts';
import type { Context } from '../../program/context.ts';
import { type Call, v2Command, V2Exit } from '../command.ts';
import { serverError } from '../failures.ts';
import { limitMs } from '../globals.ts';
import { untilInterrupted } from '../interrupts.ts';

type Member = Pick<V2Member, 'id' | 'clientUrls'>;

const PAUSE_SECONDS = 10;

/** Neither API needs a quorum for this list. */
async function listMembers(client: V2Client, context: Context): Promise<Member[]> {
  try {
    return await membersApi(client).list({ triesAll: true });
  } catch (error) {
    if (!(error instanceof NoV2Api)) throw error;
    const { members } = await (await context.client()).cluster.memberList({ linearizable: false }, context.bounds);
    return members.map(({ ID, clientURLs }) => ({ id: formatId(ID), clientUrls: clientURLs }));
  }
}

/** The first client URL that gives a verdict decides. */
async function checkMember(client: V2Client, { id, clientUrls }: Member, timeoutMs: number) {
  const lines: string[] = [];
  for (const url of clientUrls) {
    try {
      const passes = await isHealthy(client, url, timeoutMs);
      const verdict = passes ? 'healthy' : 'unhealthy';
      return { passes, lines: [...lines, `member ${id} is ${verdict}: got ${verdict} result from ${url}`] };
    } catch (error) {
      if (!(error instanceof V2Error)) throw error;
      lines.push(`failed to check the health of member ${id} on ${url}: Get ${url}/health: ${error.message}`);
    }
  }
  const reason =
    clientUrls.length === 0 ? 'no available published client urls' : `[${clientUrls.join(' ')}] are all unreachable`;
  return { passes: false, lines: [...lines, `member ${id} is unreachable: ${reason}`] };
}

/**
 * Go waits for a member's verdict without a limit. Without a quorum, etcd 3.5 gives its verdict only after 7 seconds, and
 * scripts look for the word "unhealthy", so the usual timeout would be too short.
 */
const MIN_VERDICT_TIMEOUT_MS = 15_000;

/** Prints one check of all members, and returns whether all are healthy. */
async function checkCluster({ globals, print }: Call, client: V2Client, members: readonly Member[]): Promise<boolean> {
  const timeoutMs = Math.max(limitMs(globals.totalTimeout), MIN_VERDICT_TIMEOUT_MS);
  const results = await Promise.all(members.map((member) => checkMember(client, member, timeoutMs)));
  const healthy = results.filter(({ passes }) => passes).length;
  const verdict = healthy === 0 ? 'unavailable' : healthy < members.length ? 'degraded' : 'healthy';
  print(...results.flatMap(({ lines }) => lines), `cluster is ${verdict}`);
  return verdict === 'healthy';
}

const checkForever = (call: Call, client: V2Client, members: readonly Member[]): Promise<void> =>
  untilInterrupted(call, async (signal) => {
    while (!signal.aborted) {
      await within(checkCluster(call, client, members), { signal });
      call.print('', `next check after ${PAUSE_SECONDS} second...`, '');
      await sleep(PAUSE_SECONDS * 1000, signal);
    }
  });

export const clusterHealth = v2Command({
  summary: 'Check the health of each member',
  usage: '',
  flags: { forever: bool(false, `check every ${PAUSE_SECONDS} seconds until Ctrl-C`, { short: 'f' }) },
  takesV3Flags: true,
  async run(call) {
    try {
      await call.connect({ changes: false, syncs: false }, async (client, context) => {
        const members = await listMembers(client, context);
        if (call.flags.forever) await checkForever(call, client, members);
        else if (!(await checkCluster(call, client, members))) throw new SilentExit(V2Exit.NotHealthy);
      });
    } catch (error) {
      if (error instanceof SilentExit) throw error;
      // Go omits this line if a TLS file is unusable. A script that looks for "unhealthy" then passes without a check.
      call.print('cluster may be unhealthy: failed to list members');
      throw serverError(error);
    }
  },
});
