import { expect, it } from 'vitest';
import { printable } from '../../../../src/base/index.ts';
import { entriesReport } from '../../../../src/cli/commands/ls/report.ts';
import { confirm } from '../../../../src/cli/io/confirm.ts';
import { CliError } from '../../../../src/cli/errors/errors.ts';
import { LiveContext } from '../../../../src/cli/program/live-context.ts';
import { createPrinter } from '../../../../src/cli/printers/index.ts';
import { reportError } from '../../../../src/cli/program/report-error.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { statusLine } from '../../../../src/cli/io/status-line.ts';
import type { KeyGroup } from '../../../../src/offline/snapshot/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

const name = 'é\u001b[9m\r\u009b\u202e';
const escaped = String.raw`é\x1b[9m\r\u009b\u202e`;

it.each([
  ['/東京 "a"', '/東京 "a"'],
  ['a\nb', '"a\\nb"'],
  [name, `"${escaped}"`],
  [Uint8Array.of(0xff), '"\\xff"'],
])('a name is quoted only if it is unsafe to print (case %#)', (text, expected) => {
  expect([printable(text), printable(printable(text))]).toEqual([expected, expected]);
});

it('errors, notes, questions and progress are escaped on a terminal', async () => {
  const io = fakeIo({ tty: true, stdin: 'y\n' });
  const context = new LiveContext(fakeRun(io), defaultSettings, await createPrinter(fakeRun(io), defaultSettings, []));
  context.report(name);
  context.inform(name);
  await reportError(fakeRun(io), new CliError(1, name, { details: [name] }));
  await confirm(io, false, { text: name });
  const line = statusLine(fakeRun(io));
  line.show(name);
  line.clear();
  expect(io.err().split(escaped).length - 1).toBe(6);
});

it.each([
  [{ tty: true, columns: 80 }, `"${escaped}"\n`],
  [{}, `${name}\n`],
])('snapshot ls escapes keys only on a terminal: %j', async (options, out) => {
  const io = fakeIo(options);
  const print = await createPrinter(fakeRun(io), defaultSettings, ['report']);
  print.report(entriesReport([{ name: Buffer.from(name) } as KeyGroup]));
  expect(io.out()).toBe(out);
});

it.each([
  ['get k --decode', escaped],
  ['del k --dry-run --prev-kv', escaped],
  ['get k --decode -w json', String.raw`\u001b[9m\r\u009b\u202e`],
  ['get k', name],
])('on a terminal, "%s" escapes keys only if it uses a flag that Go\'s etcdctl lacks', async (line, expected) => {
  const client = fakeClient({
    kv: { range: { count: 1n, kvs: [{ key: Buffer.from(name), value: Buffer.from('v') }] } },
  });
  expect((await runCli(line.split(' '), client, { tty: true })).out).toContain(expected);
});
