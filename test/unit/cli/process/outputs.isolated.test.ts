import { expect, it, vi } from 'vitest';
import { builtins } from '../../../../src/base/index.ts';
import { statusLine } from '../../../../src/cli/io/status-line.ts';
import { descriptorOutput } from '../../../../src/cli/process/outputs.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

const written = vi.hoisted((): string[] => []);
vi.mock('node:fs', async (original) => ({
  ...(await original<object>()),
  fstatSync: () => ({ isCharacterDevice: () => true }),
  writeSync(_: number, bytes: Buffer) {
    written.push(bytes.toString());
    return bytes.length;
  },
}));

const [DRAWN, ERASED] = ['\rworking\u001b[K', '\r\u001b[K'];

// A Windows console is written through Node's streams.
it.skipIf(process.platform === 'win32').each<[string, 1 | 2, boolean, string[]]>([
  ['stderr erases', 2, true, [DRAWN, ERASED, 'text\n', DRAWN, ERASED]],
  ['stdout on a terminal erases', 1, true, [DRAWN, ERASED, 'text\n', DRAWN, ERASED]],
  ['a redirected stdout keeps', 1, false, [DRAWN, 'text\n', ERASED]],
])('a write to %s the status line', (_, descriptor, isStdoutTty, expected) => {
  vi.spyOn(builtins.tty, 'isatty').mockImplementation((asked) => asked === 2 || isStdoutTty);
  const line = statusLine(fakeRun({ ...fakeIo(), stderr: { ...descriptorOutput(2), lacksSize: false } }));
  line.show('working');
  descriptorOutput(descriptor).write('text\n');
  line.show('working');
  line.clear();
  expect(written.splice(0)).toEqual(expected);
});
