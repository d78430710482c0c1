import { type Message, onRelease, sleep, warning } from '../../../base/index.ts';
import { type Advice, forOtherCluster, withOtherFlags } from '../../../base/advice/advice.ts';
import { tryLockFile } from '../../../base/files/file-lock.ts';
import { callerFiles } from '../../process/sudo.ts';
import { withoutPassword } from '../../../base/etcd/endpoint-passwords.ts';
import { type ClientConfig, ClientError, type TlsFiles } from '../../../client/index.ts';
import { createInspector, type Inspector } from '../../../operations/cluster/index.ts';
import { type MirrorOptions, runMirror, SideError } from '../../../operations/mirror/index.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, credentialFile, filePath, type FlagValues, freeText, int64, string, uint } from '../../flags/index.ts';
import type { Run } from '../../io/run.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import { defineCommand } from '../../program/command.ts';
import type { ConfigChanges, Context } from '../../program/context.ts';
import { defaultSettings, readCredentials } from '../../connection/index.ts';
import { only } from '../../command-parts/arguments.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { type GuardFlags, printedGuardFlags, renamingGuardFlags } from '../../command-parts/guard-flags.ts';
import { userOf } from '../../command-parts/user.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { writingAccess } from '../../command-parts/writing-access.ts';
import { Tally } from './tally.ts';

/** Adds a line to a client error that says whether the source or the destination failed. */
function explainSide({ side, cause: error }: SideError, forDestination: (text: Advice) => Advice): ClientError {
  const reword = side === 'destination' ? forDestination : (text: Advice): Advice => text;
  const explanations = error.explanations.map(({ endpoint, cause, hint }) => ({
    ...(endpoint !== undefined && { endpoint }),
    cause: side === 'destination' ? inDestinationFlags(cause) : cause,
    ...(hint !== undefined && { hint: reword(hint) }),
  }));
  return error.with({ explanations: [{ cause: `the error comes from the ${side}` }, ...explanations], cause: error });
}

const renamedFlags = /--(cert|key|cacert|user|password|insecure-transport)(?![\w-])/g;
const sourceVariables = / \(ETCDCTL_(CERT|KEY|CACERT|USER|PASSWORD|ENDPOINTS)\b[^)]*\)/g;

/** Replaces flag names in the client's messages with the names of the destination's flags. */
const inDestinationFlags = (text: string): string =>
  text
    .replaceAll(sourceVariables, '')
    .replaceAll(renamedFlags, '--dest-$1')
    .replaceAll('--endpoints', 'the destination argument');

/**
 * Returns a function that rewrites the destination client's messages, so that their suggested commands target the
 * destination.
 */
function destinationWording({ endpoints = [], tls, user }: ConfigChanges): (text: Advice) => Advice {
  const connection = {
    endpoints: endpoints.join(','),
    cacert: tls?.caFile || undefined,
    cert: tls?.certFile || undefined,
    key: tls?.keyFile || undefined,
    insecureTransport: tls && !tls.caFile && !tls.certFile ? 'false' : undefined,
    user: user?.name.replace(/:.*/s, ''),
  };
  return (text) => forOtherCluster(withOtherFlags(text, inDestinationFlags), connection);
}

/** The flags for the destination's client. It does not inherit the corresponding flags of the source. */
const destinationFlags = {
  destCert: credentialFile('client certificate for the destination', {
    empty: 'refused',
  }),
  destKey: credentialFile('private key of --dest-cert', {
    empty: 'refused',
  }),
  destCacert: credentialFile('CA that has signed the certificates of the destination', {
    empty: 'refused',
  }),
  destInsecureTransport: bool(true, 'use plaintext for a destination without a scheme; false uses TLS'),
  destUser: freeText('', 'NAME or NAME:PASSWORD for the destination; a missing password is asked for', {
    empty: 'meaningful',
  }),
  destPassword: freeText('', 'password of --dest-user, which is then only the name', {
    empty: 'meaningful',
  }),
} as const;

type DestinationFlags = FlagValues<typeof destinationFlags>;

/** Builds the settings of the destination's client. Prompts for a password if only a user name was given. */
async function destinationConfig(run: Run, endpoint: string, flags: DestinationFlags): Promise<ConfigChanges> {
  const login = { user: flags.destUser, password: flags.destPassword };
  return {
    endpoints: [withoutPassword(endpoint)],
    tls: tlsFiles(flags),
    user: await readCredentials(run, login, 'Destination Password: '),
    jwt: undefined,
    tunnel: undefined,
    redirects: undefined,
  };
}

/** The source's credentials and metrics URLs say nothing about the destination. */
function destinationInspector({ variables }: ClientConfig, { endpoints = [], tls }: ConfigChanges): Inspector {
  return createInspector({
    ...defaultSettings.client,
    endpoints,
    ...(tls && { tls }),
    ...(variables && { variables }),
  });
}

function tlsFiles({ destCert, destKey, destCacert, destInsecureTransport }: DestinationFlags): TlsFiles | undefined {
  if (destInsecureTransport && destCert === '' && destKey === '' && destCacert === '') return undefined;
  return { certFile: destCert, keyFile: destKey, caFile: destCacert, serverName: '', skipVerify: false };
}

const flags = {
  prefix: string('', 'mirror only the keys with this prefix', { completes: 'keys', empty: 'meaningful' }),
  rev: int64(0n, 'start at this revision; a revision above 1 skips the initial copy'),
  maxTxnOps: uint(128, 'maximum number of changes in one transaction at the destination (0: no limit)'),
  destPrefix: freeText('', 'prefix that the keys have at the destination (the same as --prefix by default)', {
    empty: 'meaningful',
  }),
  noDestPrefix: bool(false, 'mirror keys without their prefix'),
  once: bool(false, 'exit when all keys are copied, and print the number of changes'),
  checkpoint: filePath('file that records the last copied revision, so that the next run continues from there', {
    empty: 'ignored',
  }),
  resync: bool(
    false,
    'with --checkpoint: make the destination equal to the source, even after a restore or a failover',
  ),
  ...renamingGuardFlags,
  ...destinationFlags,
} as const;

interface Options extends MirrorOptions {
  readonly guards: GuardFlags;
  readonly destination: string;
  /** Only the first call prompts for the password. */
  readonly config: (run: Run) => Promise<ConfigChanges>;
}

async function run(context: Context, options: Options): Promise<void> {
  const config = await options.config(context);
  const reword = destinationWording(config);
  const progress = new Tally(context);
  const dependencies = {
    source: writingAccess(context),
    destination: writingAccess(context, config, reword),
    destinationInspector: destinationInspector(context.settings.client, config),
    forDestination: reword,
    files: callerFiles(context.io),
    tryLock: (path: string) => tryLockFile(path, 'exclusive'),
    spool: spoolOptions(context.io),
    sleep,
    gatherMs: 100,
    progress,
    onWarning: (message: Message): void => context.report(message),
    user: userOf(context),
  };
  using _progress = onRelease(() => progress.stop());
  try {
    const encryption = await readEncryptionConfig(options.guards.encryptionConfig);
    await runMirror(dependencies, { ...options.guards, ...options, encryption });
    progress.finish();
  } catch (error) {
    progress.stop();
    const unfinished = progress.unfinishedCopy();
    if (unfinished !== undefined) context.report(warning`${unfinished}`);
    throw error instanceof SideError ? explainSide(error, reword) : error;
  }
}

export const command = defineCommand({
  usage: '<destination>',
  flags,
  // The client is not asked to wait for an unreachable server with --once or --checkpoint. With a checkpoint, the
  // mirror does its own retries and reports their cause.
  waits: ({ once, checkpoint }) => !once && checkpoint === undefined,
  prints: () => ['outcome'],
  options: (flags, parsed): Options => {
    const destination = only(parsed, 'make-mirror takes one destination argument');
    if (flags.noDestPrefix && flags.destPrefix !== '') {
      throw badArgs('`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one');
    }
    if (flags.rev > 1n && (flags.once || flags.checkpoint !== '')) {
      throw badArgs('`--rev` cannot be set together with `--once` or `--checkpoint`');
    }
    if (flags.checkpoint !== '' && flags.noDestPrefix && flags.prefix !== '') {
      throw badArgs(
        '`--checkpoint` needs a prefix at the destination: the mirror deletes all keys there that the source does not have',
      );
    }
    if (flags.resync && flags.checkpoint === '') throw badArgs('`--resync` needs `--checkpoint`');
    if (!flags.once && flags.checkpoint === '' && Object.values(printedGuardFlags(flags)).some(Boolean))
      throw badArgs('`--allow-…` and `--encryption-config` need `--once` or `--checkpoint`');
    const destPrefix = flags.noDestPrefix ? '' : flags.destPrefix || flags.prefix;
    let config: Promise<ConfigChanges> | undefined;
    return {
      destination,
      guards: flags,
      config: (run) => (config ??= destinationConfig(run, destination, flags)),
      prefix: keyBytes(flags.prefix),
      destPrefix: keyBytes(destPrefix),
      revision: flags.rev,
      maxTxnOps: flags.maxTxnOps,
      once: flags.once,
      checkpoint: flags.checkpoint || undefined,
      resync: flags.resync,
    };
  },
  readsBeforeLogin: (run, { config }) => config(run),
  mutatesCluster: ({ destination }) => ({ endpoints: [destination] }),
  runsLong: true,
  run,
});
