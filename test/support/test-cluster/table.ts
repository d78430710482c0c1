/** Runs the cells of the table: each operation of a test cluster has to end in each situation. */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../src/base/index.ts';
import { CLIENT_OPERATIONS } from './client-operations.ts';
import { CLUSTER_OPERATIONS } from './cluster-operations.ts';
import type { Operation } from './operation.ts';
import { Scene } from './scene.ts';
import { describeSituation, type Situation, SITUATIONS } from './situations.ts';

export const OPERATIONS = { ...CLUSTER_OPERATIONS, ...CLIENT_OPERATIONS };

export interface Cell {
  readonly name: string;
  readonly operation: Operation;
  readonly situation: Situation;
}

export const CELLS: readonly Cell[] = Object.entries(OPERATIONS).flatMap(([name, operation]) =>
  SITUATIONS.filter((situation) => operation.appliesTo?.(situation) ?? true).map((situation) => ({
    name,
    operation,
    situation,
  })),
);

export const describeCell = ({ name, situation }: Cell): string => `${name} (${describeSituation(situation)})`;

/** A step that takes this long is taken to hang. The cluster's own waits give up after 10 seconds. */
const HANG_MS = 30_000;

export async function step(what: string, work: () => unknown): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const hang = new Promise((_, reject) => (timer = setTimeout(() => reject(new Error(`${what} hangs`)), HANG_MS)));
  try {
    await Promise.race([work(), hang]);
  } finally {
    clearTimeout(timer);
  }
}

async function arrange(scene: Scene, operation: Operation): Promise<void> {
  const { round, state } = scene.situation;
  await (operation.fill ? operation.fill(scene) : scene.fill());
  await scene.chooseTarget();
  if (round === 'again') {
    // The first round is done while the target still runs.
    const healthy: Scene = Object.create(scene, { situation: { value: { ...scene.situation, state: 'running' } } });
    await operation.prepare?.(healthy);
    await operation.run(healthy);
    await (operation.opposite ? operation.opposite(scene) : scene.target.restart());
    await scene.chooseTarget();
  }
  await operation.prepare?.(scene);
  if (state === 'paused') scene.target.pause();
  if (state === 'killed') await scene.target.kill();
}

async function judge(scene: Scene, { operation, situation }: Cell): Promise<void> {
  const rejection = operation.rejection?.(situation);
  try {
    await operation.run(scene);
  } catch (error) {
    if (rejection?.test(messageOf(error))) return;
    throw error;
  }
  if (rejection !== undefined) throw new Error(`the operation succeeds, but has to reject with ${rejection}`);
  // A failed transfer would cost a request timeout on the system clock.
  if (
    situation.state === 'running' &&
    !operation.interruptsHandover &&
    scene.warnings.includes('leadership transfer failed')
  )
    throw new Error('a member of a healthy cluster tried to hand over, and failed');
}

/**
 * Returns what is wrong in a cell, which is nothing if the cell is right.
 * @param arranged called when the cell's cluster is ready for the operation
 */
export async function faultsOf(cell: Cell, arranged = (): void => undefined): Promise<string[]> {
  const faults: string[] = [];
  const note = (error: unknown): void => void faults.push(`${describeCell(cell)}: ${messageOf(error)}`);
  const scene = await Scene.start(cell.situation);
  try {
    await step('the preparation', () => arrange(scene, cell.operation));
    arranged();
    await step('the operation', () => judge(scene, cell));
  } catch (error) {
    note(error);
  }
  await step('cluster.stop()', () => scene.cluster.stop()).catch(note);
  return faults;
}

/** A cell that runs longer than this is waiting for a timeout, so the next cell can start beside it. */
const BUSY_MS = 150;

/** Returns what is wrong in all cells of an operation. */
export async function faultsOfOperation(name: string): Promise<string[]> {
  const running: Promise<string[]>[] = [];
  for (const cell of CELLS.filter((other) => other.name === name)) {
    let arranged = (): void => undefined;
    const whenArranged = new Promise<void>((resolve) => (arranged = resolve));
    const faults = faultsOf(cell, arranged);
    running.push(faults);
    await Promise.race([faults, whenArranged.then(() => sleep(BUSY_MS))]);
  }
  return (await Promise.all(running)).flat();
}
