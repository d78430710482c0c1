import { explained, warning } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import { exportKeys, exportMapping, type ExportOptions } from '../../../operations/export-import/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { endpointList } from '../../connection/index.ts';
import { badArgs, badFeature, validValues } from '../../errors/errors.ts';
import { bool, flagName, type FlagValues, int64, singleString } from '../../flags/index.ts';
import { spoolOptions, withSpooledOutput } from '../../io/spooled-output.ts';
import { hintAtExportArgument } from '../../command-parts/argument-hints.ts';
import { prefixArgument, prefixFlag } from '../../command-parts/arguments.ts';
import { consistencyFlag, readDependencies, readWithProgress } from '../../command-parts/key-reading.ts';
import { allowsStale, keyBytes } from '../../command-parts/ranges.ts';
import { valueFlags, type ValueOptions, valueOptions } from '../../command-parts/values/flags.ts';
import { UndecryptedValues } from '../../command-parts/values/undecrypted.ts';
import { compareWith, type OtherCluster } from './compare.ts';
import { decodedLines } from './decoded.ts';

type Options = ExportOptions & { readonly values: ValueOptions; readonly other: OtherCluster | undefined };

const compareFlags = {
  compareContext: singleString("instead of exporting, list the keys that differ in this context's cluster", {
    completes: 'contexts',
    empty: 'refused',
  }),
  compareEndpoints: endpointList(
    [],
    'like --compare-context, for a cluster that takes the same certificates and user',
    'refused',
  ),
} as const;

function otherCluster(flags: FlagValues<typeof compareFlags>, given: ReadonlySet<string>): OtherCluster | undefined {
  const [flag, second] = ['compareContext', 'compareEndpoints', 'rev', 'decode', 'consistency'].filter((name) =>
    given.has(name),
  );
  if (flag === undefined || !(flag in compareFlags)) return undefined;
  if (second !== undefined) throw badArgs(`--${flagName(flag)} cannot be combined with --${flagName(second)}`);
  return flag === 'compareContext' ? { context: flags.compareContext } : { endpoints: flags.compareEndpoints };
}

async function run(context: Context, { values, other, ...options }: Options): Promise<void> {
  if (other !== undefined) return compareWith(context, other, options.prefix);
  const { io, settings } = context;
  const { format } = settings;
  if (format === 'yaml' && values.form !== 'decoded') return exportYaml(context, options);
  if (format !== 'simple' && format !== 'json') {
    throw badFeature(
      `${format} not supported as output format`,
      validValues(['json', 'simple', ...(values.form === 'decoded' ? [] : ['yaml'])], 'formats of this output'),
    );
  }
  const undecrypted = new UndecryptedValues();
  const lines = values.form === 'decoded' ? await decodedLines(values, undecrypted) : undefined;
  await withSpooledOutput(io, (out) => {
    const output = { write: out.write, ready: out.ready, spool: spoolOptions(io), decodedLines: lines };
    // Show no progress bar if the keys are printed to the terminal, because the two would be mixed up.
    if (out.isTty) return exportKeys({ ...readDependencies(context), ...output }, options);
    return readWithProgress(context, (dependencies) => exportKeys({ ...dependencies, ...output }, options));
  });
  if (undecrypted.count > 0) context.report(explained(warning`${undecrypted.text}`, undecrypted.details));
  await hintAtExportArgument(context, options.prefix);
}

async function exportYaml(context: Context, options: ExportOptions): Promise<void> {
  const { yamlEntry } = await import('../../printers/decoded/yaml-text.ts');
  const { text, leased } = await exportMapping(readDependencies(context), options, yamlEntry);
  context.io.stdout.write(text);
  if (leased > 0) context.report(`left out: ${counted(leased, 'key')} with a lease`);
  await hintAtExportArgument(context, options.prefix);
}

export const command = defineCommand({
  usage: '[prefix]',
  completions: 'keys',
  takesKey: true,
  purpose: 'save',
  isCheck: ({ other }: Options) => other !== undefined,
  mutatesCluster: false,
  prints: ({ other }: Options) => (other === undefined ? [] : ['line', 'report', 'fields']),
  flags: {
    ...prefixFlag,
    ...consistencyFlag,
    rev: int64(0n, 'read the keys as of this revision'),
    ...valueFlags,
    decode: bool(false, 'write values decoded: Kubernetes objects, JSON and text'),
    ...compareFlags,
  },
  options: ({ rev, consistency, ...flags }, { args, given }): Options => {
    const prefix = prefixArgument('export', flags, args);
    return {
      prefix: keyBytes(prefix),
      allowStale: allowsStale(consistency),
      revision: rev > 0n ? rev : 0n,
      values: valueOptions(flags, given),
      other: otherCluster(flags, given),
    };
  },
  run,
});
