// The library build uses this file instead of node:timers/promises, whose functions node:test fakes too.
// real-timers.ts imports it, so that the functions are captured at load time, and not when a module first needs them.
import timers from 'node:timers/promises';

export const { setImmediate, setTimeout } = timers;
