import { FlagError } from '../../../base/go/pflag-error.ts';
import { type FlagIndex, scanPflags } from '../../../base/go/pflag.ts';
import { parseBool, parseDuration, TextError } from '../../../base/index.ts';

interface Flag {
  readonly type: 'string' | 'strings' | 'duration' | '';
  readonly initial: string;
  readonly help: string;
  /** The default value as the help shows it. */
  readonly shown?: string;
  readonly short?: string;
  /** The value of a flag that is given without one. */
  readonly noValueText?: string;
}

/** The flags of `etcd gateway start`, in the order of its help. */
const FLAGS = {
  'discovery-srv': { type: 'string', initial: '', help: 'DNS domain used to bootstrap initial cluster' },
  'discovery-srv-name': { type: 'string', initial: '', help: 'service name to query when using DNS discovery' },
  endpoints: {
    type: 'strings',
    initial: '127.0.0.1:2379',
    help: 'comma separated etcd cluster endpoints',
    shown: '[127.0.0.1:2379]',
  },
  help: { type: '', initial: 'false', help: 'help for start', short: 'h', noValueText: 'true' },
  'insecure-discovery': { type: '', initial: 'false', help: 'accept insecure SRV records', noValueText: 'true' },
  'listen-addr': { type: 'string', initial: '127.0.0.1:23790', help: 'listen address', shown: '"127.0.0.1:23790"' },
  'retry-delay': {
    type: 'duration',
    initial: '1m0s',
    help: 'duration of delay before retrying failed endpoints',
    shown: '1m0s',
  },
  'trusted-ca-file': {
    type: 'string',
    initial: '',
    help: 'path to the client server TLS CA file for verifying the discovered endpoints when discovery-srv is provided.',
  },
} as const satisfies Readonly<Record<string, Flag>>;

export type GatewayFlag = keyof typeof FLAGS;
export type GatewayFlags = Readonly<Record<GatewayFlag, string>>;

interface NamedFlag {
  readonly name: string;
  readonly spec: Flag;
}

function indexFlags(specs: Readonly<Record<string, Flag>>): FlagIndex<NamedFlag> {
  const byName = new Map<string, NamedFlag>();
  const byShort = new Map<string, NamedFlag>();
  for (const [name, spec] of Object.entries(specs)) {
    byName.set(name, { name, spec });
    if (spec.short !== undefined) byShort.set(spec.short, { name, spec });
  }
  return { byName, byShort };
}

export const GATEWAY_FLAGS_HELP = Object.entries<Flag>(FLAGS)
  .map(([name, { type, help, shown, short }]) => {
    const shorthand = short === undefined ? '      ' : `  -${short}, `;
    const left = `${shorthand}--${name}${type === '' ? '' : ` ${type}`}`;
    return `${left.padEnd(36)}${help}${shown === undefined ? '' : ` (default ${shown})`}\n`;
  })
  .join('');

/** Returns the error in the flags of `etcd gateway` without a subcommand. In that form, the only flag is --help. */
export function errorWithoutSubcommand(args: readonly string[]): FlagError | undefined {
  const { stop } = scanPflags(indexFlags({ help: FLAGS.help }), args);
  return stop instanceof FlagError ? stop : undefined;
}

/**
 * Parses the arguments that follow `etcd gateway start`. Ignores arguments that are not flags.
 * @throws FlagError
 */
export function parseGatewayFlags(args: readonly string[]): GatewayFlags {
  const { assignments, stop } = scanPflags(indexFlags(FLAGS), args);
  const values = new Map<string, string>();
  for (const { flag, text } of assignments) {
    check(flag, text);
    // A repeated list is combined. For other flags the last value wins.
    const before = flag.spec.type === 'strings' ? values.get(flag.name) : undefined;
    values.set(flag.name, before === undefined ? text : `${before},${text}`);
  }
  if (stop instanceof FlagError) throw stop;
  const valueOf = (name: GatewayFlag): string => values.get(name) ?? FLAGS[name].initial;
  return {
    'discovery-srv': valueOf('discovery-srv'),
    'discovery-srv-name': valueOf('discovery-srv-name'),
    endpoints: valueOf('endpoints'),
    help: valueOf('help'),
    'insecure-discovery': valueOf('insecure-discovery'),
    'listen-addr': valueOf('listen-addr'),
    'retry-delay': valueOf('retry-delay'),
    'trusted-ca-file': valueOf('trusted-ca-file'),
  };
}

function check({ name, spec }: NamedFlag, text: string): void {
  try {
    if (spec.type === 'duration') parseDuration(text);
    if (spec.type === '') parseBool(text);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw FlagError.argumentInvalid(name, spec.short, text, error);
  }
}
