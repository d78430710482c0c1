const now = Promise.resolve();

/**
 * Runs the callback in a microtask. queueMicrotask does the same, but on Node it first creates a tracking object for
 * diagnostic tools, which takes longer than most of our callbacks.
 */
export function soon(work: () => void): void {
  void now.then(work);
}

let waiting: (() => void)[] = [];

/**
 * Schedules a callback like setImmediate, but all callbacks from one event loop iteration share a single setImmediate
 * call.
 */
export function atTurnEnd(work: () => void): void {
  if (waiting.length === 0) setImmediate(runWaiting);
  waiting.push(work);
}

function runWaiting(): void {
  const due = waiting;
  waiting = [];
  for (const work of due) work();
}

/** Returns a function that runs asynchronous work in the order of its calls, one at a time, also after a failure. */
export function oneAtATime(): <Result>(work: () => Promise<Result>) => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const done = last.then(work);
    last = done.catch(() => undefined);
    return done;
  };
}
