import { printable, rawTextBytes, utf8DecodeStrict, utf8Encode } from '../../base/index.ts';
import type { Client } from '../../client/index.ts';
import { RoundTrip } from '../../client/pages/round-trip.ts';
import { listKeys } from '../../operations/list/index.ts';
import { globalFlags, loadResolver, onlyEndpoints, readEnvironment, variableName } from '../connection/index.ts';
import { type FlagSpecs, type ParsedFlags, parseFlags } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import type { ClusterNames } from './command.ts';
import { LiveContext, type OpenClient } from './live-context.ts';
import { Notices } from '../io/notices.ts';
import { createPrinter } from '../printers/index.ts';
import { hex, hex16 } from '../printers/text.ts';
import { withTimeLimit } from './time-limit.ts';

/** The timeout for keys is short, because they are completed level by level, with many presses of Tab. */
const KEYS_TIMEOUT_MS = 300;
/**
 * The timeout for completing names other than keys. It leaves time for a login, which listing users or roles usually
 * requires.
 */
const NAMES_TIMEOUT_MS = 1000;

export interface Candidate {
  readonly word: string;
  readonly about?: string;
}

/**
 * Only plain words are offered to completion scripts that do not quote them. Otherwise a key could inject a command
 * into the line.
 */
const PLAIN_WORD = /^(?![-:=])[\p{L}\p{M}\p{N}_@%+=./:-]+$/u;
/**
 * Completion scripts that quote words set COMP_QUOTES_WORDS, and get any printable word. Words that begin with `-` or
 * `:` are excluded, because they look like a flag or like cobra's directive line.
 */
const PRINTABLE_WORD = /^(?![-:])[^\p{C}\p{Zl}\p{Zp}]+$/u;

export interface CommandLine {
  readonly flags: FlagSpecs;
  /** The complete words after the command's name. */
  readonly args: readonly string[];
  readonly typed: string;
}

/**
 * Returns the names in the cluster that begin with the typed text. Keys are completed only up to the next delimiter. It
 * never prompts or prints. After a failure or timeout it returns nothing, because the shell would take an incomplete
 * list for all matches and might insert a wrong name.
 */
export async function completeNames(
  io: Io,
  names: ClusterNames,
  { flags, args, typed }: CommandLine,
  openClient?: OpenClient,
): Promise<Candidate[]> {
  const silent: Io = {
    ...io,
    stderr: { write: () => undefined, isTty: false, columns: undefined },
    stdin: { ...io.stdin, isTty: false, readSecret: () => Promise.reject(new Error('no password')) },
  };
  try {
    const parsed = parseFlags({ ...flags, ...globalFlags }, args);
    if (parsed.kind === 'help') return [];
    // ETCDCTL_COMMAND_TIMEOUT is ignored: users set it for slow commands, and it would make Tab hang while the cluster
    // is down.
    const usualMs = names === 'keys' ? KEYS_TIMEOUT_MS : NAMES_TIMEOUT_MS;
    const timeoutMs = parsed.given.has('commandTimeout') ? parsed.values.commandTimeout : usualMs;
    const candidates = await withTimeLimit(timeoutMs, new Error('timeout'), async (signal) => {
      const context = await openContext(silent, parsed, openClient);
      try {
        return await readers[names](await context.client(), typed, signal);
      } finally {
        context.close();
      }
    });
    const safe = io.env['COMP_QUOTES_WORDS'] ? PRINTABLE_WORD : PLAIN_WORD;
    return candidates.filter(({ word }) => word.startsWith(typed) && safe.test(word));
  } catch {
    return [];
  }
}

type Reader = (client: Client, typed: string, signal: AbortSignal) => Promise<Candidate[]>;

const readers: Readonly<Record<ClusterNames, Reader>> = {
  async keys({ kv }, typed, signal) {
    const listing = { prefix: rawTextBytes(typed), delimiter: utf8Encode('/'), counts: false };
    const roundTrip = new RoundTrip();
    const pages = listKeys(
      roundTrip.timed((page) => kv.range({ ...page, serializable: true }, { signal })),
      { ...listing, roundTrip },
    );
    const keys: Candidate[] = [];
    for await (const { entries } of pages) {
      for (const { name } of entries) keys.push({ word: utf8DecodeStrict(name) ?? '' });
    }
    return keys;
  },
  async members({ cluster }, typed, signal) {
    const { members } = await cluster.memberList({ linearizable: false }, { signal });
    // Each member is offered by its name. Its ID is offered instead if it has no name, or if the user has begun to type
    // the ID.
    return members.map(({ ID, name }) =>
      name !== '' && name.startsWith(typed)
        ? { word: name, about: hex(ID) }
        : { word: hex(ID), about: printable(name || 'unstarted') },
    );
  },
  leases: async ({ lease }, _typed, signal) =>
    (await lease.leaseLeases({ signal })).leases.map(({ ID }) => ({ word: hex16(ID) })),
  roles: async ({ auth }, _typed, signal) => (await auth.roleList({ signal })).roles.map((word) => ({ word })),
  users: async ({ auth }, _typed, signal) => (await auth.userList({ signal })).users.map((word) => ({ word })),
};

/** Connects with the same settings as the command that is being completed. */
async function openContext(
  io: Io,
  parsed: ParsedFlags<typeof globalFlags>,
  openClient: OpenClient | undefined,
): Promise<LiveContext> {
  const given = new Map<string, unknown>([...parsed.given].map((name) => [name, Reflect.get(parsed.values, name)]));
  const only = parsed.given.has('onlyEndpoints') ? parsed.values.onlyEndpoints : undefined;
  const endpoints = onlyEndpoints(only, io.env[variableName('onlyEndpoints')]);
  if (endpoints !== undefined) given.set('endpoints', endpoints);
  const variables = readEnvironment(io.env, globalFlags, given).values;
  const source = {
    flags: { ...parsed.values, ...Object.fromEntries(variables), ...(endpoints && { endpoints }) },
    set: new Set([...given.keys(), ...variables.keys()]),
  };
  const { resolveSettings } = await loadResolver();
  const settings = await resolveSettings(io, new Notices(io), source, given);
  return new LiveContext(io, settings, await createPrinter(io, settings, []), openClient);
}
