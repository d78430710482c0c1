/** Runs before each test file that shares its worker, and refuses the calls that would affect the other files. */
import { afterEach, expect, vi } from 'vitest';
import { plaintextPeers } from '../../../src/protocol/grpc/connection.ts';
import { workerOf } from '../../tiers.ts';

const OWN_PROCESS = '*.isolated.test.ts';
const FAKE_TIMERS = `*.timers.test.ts, or ${OWN_PROCESS} if it opens real connections`;

const refusing = (call: string, name: string) => (): never => {
  throw new Error(`vi.${call} would affect the other test files of this worker. Name this file ${name}.`);
};

for (const call of ['mock', 'doMock', 'stubGlobal'] as const) vi[call] = refusing(call, OWN_PROCESS);
if (workerOf(expect.getState().testPath ?? '') !== 'timers') vi.useFakeTimers = refusing('useFakeTimers', FAKE_TIMERS);

// A server with TLS may get the port of an earlier test's plaintext server.
afterEach(() => plaintextPeers.clear());
