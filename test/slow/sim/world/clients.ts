/** Clients that write, read and compare-and-swap a few keys, and record the responses. */
import type { StaleRead } from '../checks/check.ts';
import { del, get, type KvOperation, put, type Request, type Response, single } from '../history/requests.ts';
import { ask } from './messages.ts';
import type { World } from './world.ts';

export const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'] as const;
/** An impatient client leaves many requests with a member that does not answer. */
const TIMEOUTS_MS = [100, 400, 1500];
const LONGEST_PAUSE_MS = 120;
const UNKNOWN_LEASE = 1n;

export interface ClientLog {
  readonly operations: KvOperation[];
  readonly staleReads: StaleRead[];
}

/** Works until `isOver`; resolves when its last request is answered or given up. */
export async function runClient(world: World, client: number, log: ClientLog, isOver: () => boolean): Promise<void> {
  const { random } = world;
  let lastSeen = 0n;
  for (let turn = 1; !isOver(); turn += 1) {
    await world.sleep(1 + random.int(LONGEST_PAUSE_MS));
    // Some values span several sectors, so that a power failure can tear their writes.
    const value = `${client}.${turn}`.padEnd(random.int(8) === 0 ? random.int(2000) : 0, '_');
    if (random.int(10) === 0) lastSeen = (await readStale(world, log, lastSeen)) ?? lastSeen;
    else lastSeen = (await operate(world, client, requestOf(world, value, lastSeen), log)) ?? lastSeen;
  }
}

/** Every value is unique, so that it identifies the write that stored it. */
function requestOf(world: World, value: string, lastSeen: bigint): Request {
  const [key, other] = [world.pick(KEYS), world.pick(KEYS)];
  const choice = world.random.int(10);
  if (choice < 4) return single(put(key, value));
  if (choice < 5) return { when: [], success: [get(key), get(other)], failure: [] };
  if (choice < 6) return single(get(key));
  if (choice < 7) return single(del(key));
  if (choice < 9 || key === other) {
    // A compare-and-swap. It compares with 0 (no key) or the last seen revision, because these succeed most often.
    const mod = world.random.int(2) === 0 ? 0n : lastSeen;
    return { when: [{ key, mod }], success: [put(key, value)], failure: [get(key)] };
  }
  return { when: [], success: [put(key, value), del(other)], failure: [] };
}

async function operate(world: World, client: number, request: Request, log: ClientLog): Promise<bigint | undefined> {
  const calledAt = world.moment();
  const isRead = [...request.success, ...request.failure].every(({ kind }) => kind === 'get');
  let response: Response | undefined;
  try {
    response = await world.within(world.anyMachine(), world.pick(TIMEOUTS_MS), (member) => {
      // A renewal that arrives together with a read can share the read's ReadIndex request.
      if (isRead && world.random.int(2) === 0) member.lease.keepAlive(UNKNOWN_LEASE, {}).catch(() => undefined);
      return ask(member, request);
    });
  } catch {
    // A rejected or unanswered request may still have been applied.
  }
  // A failed read gives no information.
  if (response === undefined && isRead) return undefined;
  const operation = { client, request, calledAt };
  log.operations.push(response ? { ...operation, returned: { at: world.moment(), response } } : operation);
  return response?.revision;
}

async function readStale(world: World, log: ClientLog, lastSeen: bigint): Promise<bigint | undefined> {
  const isOld = lastSeen > 1n && world.random.int(2) === 0;
  const atRevision = isOld ? BigInt(1 + world.random.int(Number(lastSeen))) : 0n;
  const request = single(get(world.pick(KEYS)));
  try {
    const response = await world.within(world.anyMachine(), world.pick(TIMEOUTS_MS), (member) =>
      ask(member, request, { serializable: true, revision: atRevision }),
    );
    log.staleReads.push({ request, atRevision, response });
    return response.revision;
  } catch {
    // The revision was too old or too new for the member, or the read was not answered.
    return undefined;
  }
}
