/** How much of the budget of servers a test file takes. */

/** Servers mostly wait for elections and timeouts, so the budget has many more servers than the machine has cores. */
export const SERVERS_PER_CORE = 15;

let isAlone = false;

/** A file that depends on the machine's speed calls this at its top. No other file with servers then runs beside it. */
export function needsWholeMachine(): void {
  isAlone = true;
}

/** How many servers the running file takes for each of its tests that run at the same time. */
export function serversOf(file: string): number {
  // A real node with Kubernetes keeps two cores busy.
  if (isAlone || file.startsWith('test/real-node/')) return Infinity;
  // An incident restarts members and runs `doctor` many times. With ten at once, healthy members miss its timeouts.
  if (file.startsWith('test/integration/operations/doctor/incidents/') || file.startsWith('test/slow/doctor/'))
    return 7;
  // A parity case has one cluster for Go's tool, and another cluster for ours.
  return file.startsWith('test/parity/') ? 6 : 3;
}
