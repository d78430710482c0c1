import type { Detail } from '../../base/index.ts';
import { badFeature, validValues } from '../errors/errors.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Io } from '../io/io.ts';
import { styles, wantsColor } from '../io/colors.ts';
import { hasTrait, imitates } from '../io/release-traits.ts';
import type { Run } from '../io/run.ts';
import { isOldLayout, layoutOf, type Paint, type PrinterOptions } from './options.ts';
import { type Format, formats, type Printer, type PrinterFactory, type PrinterMethod } from './printer.ts';
import { IMITATED } from '../../base/etcd/releases.ts';

/** The printer of an output format. */
export interface FormatPrinter {
  /** Unsupported methods throw a CliError with exit code 4. */
  readonly printer: Printer;
  readonly supports: (method: PrinterMethod) => boolean;
}

/**
 * Creates the printer for a command.
 * @param wanted the responses that the command will print
 * @param isOwn true if Go's etcdctl does not support this command line. The output then need not match Go's, so control
 * characters are escaped on a terminal.
 * @throws {CliError} exit code 4 if the format does not support one of `wanted`
 */
export async function createPrinter(
  run: Pick<Run, 'replaces' | 'matchedRelease'> & { readonly io: Pick<Io, 'stdout' | 'stderr' | 'env' | 'isShellJob'> },
  settings: { readonly format: Format; readonly hex: boolean },
  wanted: readonly PrinterMethod[],
  isOwn = false,
): Promise<Printer> {
  const { io } = run;
  const { format } = settings;
  const hasOwnText = isOwn || wanted.some((method) => method.startsWith('decoded') || method === 'endpointColumns');
  const isColouredText = wanted.some((method) => coloured.includes(method));
  const isOwnText = !isColouredText && (format === 'yaml' || (format === 'simple' && hasOwnText));
  const escapes = (format === 'json' || isOwnText) && io.stdout.isTty;
  const layout = layoutOf(run);
  const options: PrinterOptions = {
    isOldLayout: isOldLayout(layout),
    isLayout33: layout === '3.3',
    repeatsRaftTerm: hasTrait(run.replaces, 'repeatsRaftTerm'),
    isHealthyOnStderr: imitates(run, 'healthyOnStderr'),
    matchedRelease: run.matchedRelease,
    out: escapes ? await escaping(io.stdout, format) : io.stdout,
    err: io.stderr,
    hex: settings.hex,
    // A getter, because checking for a terminal takes a millisecond and only tables need the width.
    get columns(): number | undefined {
      return io.stdout.columns;
    },
    get lacksSize(): boolean | undefined {
      return io.stdout.lacksSize;
    },
    isAtShell: () => isPersonAtShell(io),
    // Only health results are coloured, so other commands need not load chalk.
    ...(isColouredText && isColoured(io) && { paint: await paintFor(io) }),
  };
  const { printer, supports } = await openFormat(settings.format, options, wanted);
  const refused = wanted.find((method) => !supports(method));
  if (refused !== undefined) {
    const flag = FLAG_OF[refused];
    const cause = flag === undefined ? [] : [`${flag} does not work with --write-out=${format}`];
    throw unsupported(format, [...cause, ...validValues(await formatsFor(wanted, options), 'formats of this output')]);
  }
  if (layout === IMITATED.layout) return printer;
  const { oldLayoutPrinter } = await import('./old-layout.ts');
  return { ...printer, ...oldLayoutPrinter(layout, settings.format, printer, options) };
}

async function escaping(out: Io['stdout'], format: Format): Promise<PrinterOptions['out']> {
  const { escapingWriter } = await import('./escaping-writer.ts');
  return escapingWriter(out, format);
}

async function formatsFor(wanted: readonly PrinterMethod[], options: PrinterOptions): Promise<string[]> {
  const printers = await Promise.all(formats.map((format) => openFormat(format, options, wanted)));
  return formats.filter((_, at) => wanted.every((method) => printers[at]?.supports(method)));
}

/**
 * Loads a format by name.
 * @param wanted the responses that the command will print. The printers for decoded values are loaded only if they are
 * listed.
 * @throws {CliError} `unsupported output format`, exit code 4
 */
export async function openFormat(
  format: string,
  options: PrinterOptions,
  wanted: readonly PrinterMethod[] = [],
): Promise<FormatPrinter> {
  const isDecoded = wanted.some((method) => method.startsWith('decoded'));
  const own = {
    // Go's etcdctl prints `outcome` and `line` as plain text in every format, so that is the default. The json, table
    // and yaml printers override one or both methods.
    outcome: (text: string) => options.out.write(text),
    line: (text: string) => options.out.write(`${text}\n`),
    ...(wanted.includes('report') && wanted.includes('line') && (await modules.report()).reportPrinter(options)),
    ...(await load(format, wanted))(options),
    ...(isDecoded && (await loadDecoded(format))?.(options)),
  };
  const refuse = (): never => {
    throw unsupported(format);
  };
  const supports = (method: PrinterMethod): boolean => method in own || method === 'fields' || method === 'colours';
  return { printer: { ...refusingPrinter(refuse), ...own }, supports };
}

/** A command loads only the printers of its own format. */
const modules = {
  report: () => import('./simple/report.ts'),
  simple: () => import('./simple/index.ts'),
  json: () => import('./json/index.ts'),
  fields: () => import('./fields/index.ts'),
  table: () => import('./table/index.ts'),
  protobuf: () => import('./protobuf.ts'),
  yaml: () => import('./yaml.ts'),
  decoded: () => import('./decoded/index.ts'),
  decodedTable: () => import('./table/decoded.ts'),
};

async function load(format: string, wanted: readonly PrinterMethod[]): Promise<PrinterFactory> {
  // `get` loads only the key-value printer. The other printers would account for a quarter of all modules that `get` loads.
  if (format === 'simple' && wanted.join() === 'get') {
    const { kvPrinter } = await import('./simple/kv.ts');
    return kvPrinter;
  }
  switch (format) {
    case 'simple':
      return (await modules.simple()).simplePrinter;
    case 'json':
      return (await modules.json()).jsonPrinter;
    case 'fields':
      return (await modules.fields())[wanted.includes('fields') ? 'fieldsReportPrinter' : 'fieldsPrinter'];
    case 'table':
      return (await modules.table()).tablePrinter;
    case 'protobuf':
      return (await modules.protobuf()).protobufPrinter;
    case 'yaml':
      return (await modules.yaml()).yamlPrinter;
    default:
      throw badFeature('unsupported output format');
  }
}

async function loadDecoded(format: string): Promise<PrinterFactory | undefined> {
  if (format === 'table') return (await modules.decodedTable()).decodedTablePrinter;
  const { decodedJsonPrinter, decodedSimplePrinter } = await modules.decoded();
  return format === 'json' ? decodedJsonPrinter : format === 'simple' ? decodedSimplePrinter : undefined;
}

const coloured: readonly PrinterMethod[] = ['endpointHealth', 'colours'];

/** The flags that make a command print something which fewer formats support. */
const FLAG_OF: Partial<Record<PrinterMethod, string>> = {
  endpointColumns: '--columns',
  decodedGet: '--decode',
  decodedWatch: '--decode',
  decodedDiff: '--decode',
  decodedManifests: '--manifest',
};

const unsupported = (format: string, details: readonly Detail[] = []): Error =>
  badFeature(`${format} not supported as output format`, details);

const isColoured = ({ stdout, stderr, env }: Pick<Io, 'stdout' | 'stderr' | 'env'>): boolean =>
  wantsColor(stdout, env) || wantsColor(stderr, env);

async function paintFor(io: Pick<Io, 'stdout' | 'stderr' | 'env'>): Promise<{ out: Paint; err: Paint }> {
  return { out: await styles(io.stdout, io.env), err: await styles(io.stderr, io.env) };
}

/** A printer whose methods all throw. Formats override the methods that they support. */
function refusingPrinter(refuse: () => never): Printer {
  return {
    get: refuse,
    put: refuse,
    del: refuse,
    txn: refuse,
    watch: refuse,
    decodedGet: refuse,
    decodedWatch: refuse,
    decodedChanges: refuse,
    decodedDiff: refuse,
    decodedManifests: refuse,
    leaseGrant: refuse,
    leaseRevoke: refuse,
    leaseTimeToLive: refuse,
    leaseList: refuse,
    leaseKeepAlive: refuse,
    memberAdd: refuse,
    memberRemove: refuse,
    memberUpdate: refuse,
    memberPromote: refuse,
    memberList: refuse,
    endpointHealth: refuse,
    endpointStatus: refuse,
    shortStatus: refuse,
    endpointColumns: refuse,
    endpointHashKv: refuse,
    moveLeader: refuse,
    alarm: refuse,
    downgradeValidate: refuse,
    downgradeEnable: refuse,
    downgradeCancel: refuse,
    snapshotStatus: refuse,
    report: refuse,
    offlineHashKv: refuse,
    outcome: refuse,
    line: refuse,
    authStatus: refuse,
    userAdd: refuse,
    userGet: refuse,
    userList: refuse,
    userDelete: refuse,
    userChangePassword: refuse,
    userGrantRole: refuse,
    userRevokeRole: refuse,
    roleAdd: refuse,
    roleGet: refuse,
    roleList: refuse,
    roleDelete: refuse,
    roleGrantPermission: refuse,
    roleRevokePermission: refuse,
  };
}
