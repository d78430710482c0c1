// The library build uses these instead of the global clocks and timers. They are captured at load time, so a test that
// installs fake timers later does not freeze the cluster, whose members would otherwise never answer.

const { Date, clearImmediate, clearInterval, clearTimeout, queueMicrotask, setImmediate, setInterval, setTimeout } =
  globalThis;
const { timeOrigin } = globalThis.performance;
const performance = { timeOrigin, now: globalThis.performance.now.bind(globalThis.performance) };

export {
  clearImmediate,
  clearInterval,
  clearTimeout,
  Date,
  performance,
  queueMicrotask,
  setImmediate,
  setInterval,
  setTimeout,
};
