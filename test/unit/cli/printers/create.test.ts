import { describe, expect, it } from 'vitest';
import { openFormat } from '../../../../src/cli/printers/create.ts';
import { createPrinter, type Format, type PrinterMethod } from '../../../../src/cli/printers/index.ts';
import { formats } from '../../../../src/cli/printers/printer.ts';
import { streamReport } from '../../../../src/cli/printers/report.ts';
import { PutResponse } from '../../../../src/protocol/wire/gen/rpc/kv.ts';

const nowhere = { write: () => undefined };

const keyValue: PrinterMethod[] = ['get', 'put', 'del', 'txn', 'watch'];
const leases: PrinterMethod[] = ['leaseGrant', 'leaseTimeToLive', 'leaseList', 'leaseKeepAlive'];
const memberChanges: PrinterMethod[] = ['memberAdd', 'memberRemove', 'memberUpdate', 'memberPromote'];
const endpoints: PrinterMethod[] = ['endpointHealth', 'endpointStatus', 'endpointHashKv'];
const files: PrinterMethod[] = ['snapshotStatus', 'offlineHashKv'];
const transitions: PrinterMethod[] = ['moveLeader', 'downgradeValidate', 'downgradeEnable', 'downgradeCancel'];
const lookUps: PrinterMethod[] = ['authStatus', 'userList', 'userGet'];
const authChanges: PrinterMethod[] = [
  'userAdd',
  'userDelete',
  'userChangePassword',
  'userGrantRole',
  'userRevokeRole',
  'roleAdd',
  'roleGet',
  'roleList',
  'roleDelete',
  'roleGrantPermission',
  'roleRevokePermission',
];

/** Groups of printer methods, each with the formats that do not support them. */
const matrix: readonly [readonly PrinterMethod[], readonly Format[]][] = [
  [keyValue, []],
  [leases, []],
  [['leaseRevoke'], ['protobuf']],
  [['memberList'], []],
  [memberChanges, ['fields']],
  [endpoints, ['protobuf']],
  [['endpointColumns'], ['protobuf']],
  [files, ['protobuf']],
  [['shortStatus'], ['fields', 'json', 'protobuf', 'simple', 'yaml']],
  [['alarm'], []],
  [['report'], ['fields', 'protobuf']],
  [transitions, ['fields']],
  [['outcome', 'line'], []],
  [lookUps, ['fields']],
  [authChanges, []],
  [
    ['decodedGet', 'decodedWatch', 'decodedDiff'],
    ['fields', 'protobuf'],
  ],
  [['decodedManifests'], ['fields', 'table', 'protobuf']],
  [['decodedChanges'], ['fields', 'table', 'protobuf', 'json', 'yaml']],
];

describe('openFormat', () => {
  for (const format of formats) {
    it(`the ${format} format supports the responses that Go's etcdctl prints in it`, async () => {
      const options = { out: nowhere, err: nowhere, hex: false, columns: undefined };
      for (const [methods, refusing] of matrix) {
        const { supports } = await openFormat(format, options, methods);
        for (const method of methods) expect(supports(method), method).toBe(!refusing.includes(format));
      }
    });

    it(`the ${format} printer has a method for every type of response`, async () => {
      const { printer } = await openFormat(format, { out: nowhere, err: nowhere, hex: false, columns: undefined });
      const all = matrix.flatMap(([methods]) => methods);
      expect(Object.keys(printer).toSorted()).toEqual(all.toSorted());
    });
  }

  for (const format of ['', 'JSON', 'xml', 'toString']) {
    it(`the unknown format "${format}" is refused`, async () => {
      await expect(
        openFormat(format, { out: nowhere, err: nowhere, hex: false, columns: undefined }),
      ).rejects.toMatchObject({ message: 'unsupported output format', exitCode: 4 });
    });
  }
});

interface Captured {
  text: string;
}

function fakeOutput(isTty: boolean, columns?: number): Captured & Parameters<typeof createPrinter>[0]['io']['stdout'] {
  return {
    isTty,
    columns,
    text: '',
    write(chunk) {
      this.text += String(chunk);
    },
  };
}

const health = (printer: Awaited<ReturnType<typeof createPrinter>>): void =>
  printer.endpointHealth([
    { endpoint: 'a', health: true, tookNs: 1n, error: '' },
    { endpoint: 'b', health: false, tookNs: 1n, error: 'down' },
  ]);

describe('createPrinter', () => {
  it.each<[PrinterMethod[], Format, string]>([
    [['report'], 'fields', 'refused'],
    [['report', 'fields'], 'fields', '"TookMs" : 3\n\n'],
    [['report', 'fields'], 'protobuf', 'refused'],
    [['line', 'report'], 'fields', 'done\n'],
    [['line', 'report'], 'protobuf', 'done\n'],
    [['line', 'report'], 'json', '{"tookMs":3}\n'],
  ])('for a command that prints the response types %j, -w %s gives %j', async (wanted, format, expected) => {
    const io = { stdout: fakeOutput(false), stderr: fakeOutput(false), env: {} };
    const printer = await createPrinter({ io }, { format, hex: false }, wanted).catch(() => undefined);
    printer?.report({ ...streamReport([{ name: 'tookMs', value: (took) => took }], [3], []), lines: () => ['done'] });
    expect(printer === undefined ? 'refused' : io.stdout.text).toBe(expected);
  });

  it('a printer writes to stdout', async () => {
    const io = { stdout: fakeOutput(false), stderr: fakeOutput(false), env: {} };
    const printer = await createPrinter({ io }, { format: 'simple', hex: false }, ['put']);
    printer.put(PutResponse.fromPartial({}));
    expect(io.stdout.text).toBe('OK\n');
  });

  it("createPrinter refuses an output format that cannot print all of the command's response types", async () => {
    const io = { stdout: fakeOutput(false), stderr: fakeOutput(false), env: {} };
    await expect(createPrinter({ io }, { format: 'fields', hex: false }, ['get', 'memberAdd'])).rejects.toMatchObject({
      message: 'fields not supported as output format',
      exitCode: 4,
    });
    await expect(createPrinter({ io }, { format: 'protobuf', hex: false }, ['leaseRevoke'])).rejects.toMatchObject({
      message: 'protobuf not supported as output format',
      exitCode: 4,
    });
    expect(io.stdout.text).toBe('');
  });

  it('a command that prints nothing accepts any format', async () => {
    const io = { stdout: fakeOutput(false), stderr: fakeOutput(false), env: {} };
    await expect(createPrinter({ io }, { format: 'table', hex: false }, [])).resolves.toBeDefined();
  });

  it('stdout and stderr are each coloured only if they are a terminal', async () => {
    const io = { stdout: fakeOutput(true), stderr: fakeOutput(false), env: {} };
    health(await createPrinter({ io }, { format: 'simple', hex: false }, ['endpointHealth']));
    expect(io.stdout.text).toBe('\u001b[32ma is healthy: successfully committed proposal: took = 1ns\u001b[39m\n');
    expect(io.stderr.text).toBe('b is unhealthy: failed to commit proposal: down\n');
  });

  it('NO_COLOR turns off all colours', async () => {
    const io = { stdout: fakeOutput(true), stderr: fakeOutput(true), env: { NO_COLOR: '1' } };
    health(await createPrinter({ io }, { format: 'simple', hex: false }, ['endpointHealth']));
    expect(io.stdout.text + io.stderr.text).not.toContain('\u001b');
  });

  it('no variable turns on colours for a stream that is not a terminal', async () => {
    const env = { FORCE_COLOR: '1', CLICOLOR_FORCE: '1', COLORTERM: 'truecolor', TERM: 'xterm-256color' };
    const io = { stdout: fakeOutput(false), stderr: fakeOutput(true), env };
    health(await createPrinter({ io }, { format: 'simple', hex: false }, ['endpointHealth']));
    expect(io.stdout.text).toBe('a is healthy: successfully committed proposal: took = 1ns\n');
    expect(io.stderr.text).toBe('\u001b[31mb is unhealthy: failed to commit proposal: down\u001b[39m\n');
  });

  it('tables are fitted to the width of the terminal', async () => {
    const io = { stdout: fakeOutput(true, 30), stderr: fakeOutput(true), env: {} };
    health(await createPrinter({ io }, { format: 'table', hex: false }, ['endpointHealth']));
    for (const line of io.stdout.text.split('\n')) expect(line.length).toBeLessThanOrEqual(30);
  });
});
