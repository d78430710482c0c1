// Bundled into the library in place of the global names: clocks and timers as they are when it is loaded. A test that
// fakes the globals later stops its own time, not that of the cluster, whose members would otherwise never answer.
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
