import type { Detail } from '../../base/index.ts';
import { ConcurrencyError, Election, observe, type Session } from '../../client/concurrency/index.ts';
import { ClientError } from '../../client/index.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs, type CliError, commandError } from '../errors/errors.ts';
import { bool } from '../flags/index.ts';
import { heldUntil, holding, lossError } from '../command-parts/holding.ts';
import { keyBytes } from '../command-parts/ranges.ts';

const ttlSeconds = 60;

const flags = {
  listen: bool(false, 'observe the election without taking part', { short: 'l' }),
} as const;

interface Options {
  readonly name: string;
  /** The value that the leader proclaims; undefined to only observe. */
  readonly proposal: string | undefined;
}

/** Campaigns in the election and, once elected, remains leader until a signal arrives. */
async function campaign(context: Context, name: string, proposal: string): Promise<void> {
  const interrupted = context.io.interrupts();
  async function enter(session: Session, onQueued: () => void): Promise<Election> {
    const election = new Election(session, name, onQueued);
    await election.campaign(proposal, interrupted);
    return election;
  }
  const wait = {
    what: 'the leadership',
    ttlSeconds,
    signal: interrupted,
    grantBounds: () => context.explicitBounds,
    enter,
  };
  await holding(context, wait, async ({ session, claim, giveUp }) => {
    const { kv } = await context.client();
    context.print.get(await kv.range({ key: keyBytes(claim.key) }, context.freshBounds()));
    if ((await heldUntil(interrupted, session)) === 'lost') throw lossError('elect: session expired', session);
    await giveUp();
  });
}

/** Prints the leader, and each change of the leader or its proposal, until a signal arrives. */
async function listen(context: Context, name: string): Promise<void> {
  const interrupted = context.io.interrupts();
  const client = await context.client();
  try {
    for await (const response of observe(client, name, interrupted)) context.print.get(response);
  } catch (error) {
    if (!(error instanceof ClientError || error instanceof ConcurrencyError)) throw error;
    const explanations = error instanceof ClientError ? error.details : [];
    if (!interrupted.aborted) throw observerLost([error.message, ...explanations].filter(Boolean));
  }
  if (!interrupted.aborted) throw observerLost([]);
}

const observerLost = (details: readonly Detail[]): CliError => commandError('elect: observer lost', details);

export const command = defineCommand({
  usage: '<election-name> [proposal]',
  flags,
  waits: true,
  prints: () => ['get'],
  options: ({ listen }, { args: [name, proposal, ...rest] }): Options => {
    if (name === undefined || rest.length > 0) {
      throw badArgs('elect takes one election name argument and an optional proposal argument');
    }
    if (proposal === undefined && !listen) throw badArgs('no proposal argument but -l not set');
    if (proposal !== undefined && listen) throw badArgs('proposal given but -l is set');
    return { name, proposal };
  },
  mutatesCluster: ({ proposal }) => proposal !== undefined,
  runsLong: true,
  run: (context, { name, proposal }) =>
    proposal === undefined ? listen(context, name) : campaign(context, name, proposal),
});
