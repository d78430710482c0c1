import { devNull } from 'node:os';
import { printable, rawTextBytes, utf8DecodeStrict, utf8Encode } from '../../../base/index.ts';
import { withTimeLimit } from '../../../base/waiting/time-limit.ts';
import type { Client } from '../../../client/index.ts';
import { RoundTrip } from '../../../client/pages/round-trip.ts';
import { listKeys } from '../../../operations/list/index.ts';
import type { Io } from '../../io/io.ts';
import { runOn } from '../../io/run.ts';
import { type ClusterNames, defineCommand } from '../command.ts';
import type { CommandNode } from '../command-node.ts';
import { type Start, validate } from '../invocation.ts';
import type { LiveContext } from '../live-context.ts';
import { open } from '../open.ts';
import { hex, hex16 } from '../../printers/text.ts';
import { type Parsed, TreeCommand } from '../program.ts';
import { withChosenEndpoints } from '../target/chosen-endpoints.ts';
import { resolve } from '../target/target.ts';

/** The timeout for keys is short, because they are completed level by level, with many presses of Tab. */
const KEYS_TIMEOUT_MS = 300;
/**
 * The timeout for completing names other than keys. It leaves time for a login, which listing users or roles usually
 * requires.
 */
const NAMES_TIMEOUT_MS = 1000;
/** The shell takes no input while it waits, so a longer `--command-timeout` does not count. */
const MAX_TIMEOUT_MS = 1500;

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
  readonly tool: CommandNode;
  /** The complete words after the tool's name. */
  readonly before: readonly string[];
  readonly typed: string;
}

/**
 * Returns the names in the cluster that begin with the typed text. Keys are completed only up to the next delimiter. It
 * never prompts or prints. After a failure or timeout it returns nothing, because the shell would take an incomplete
 * list for all matches and might insert a wrong name.
 */
export async function completeNames(start: Start, names: ClusterNames, line: CommandLine): Promise<Candidate[]> {
  const { typed } = line;
  const io: Io = {
    ...start.io,
    // Tab starts no other program. A connection through kubectl might even begin a login.
    env: { ...start.io.env, PATH: devNull },
    stderr: { write: () => undefined, isTty: false, columns: undefined },
    stdin: { ...start.io.stdin, isTty: false, readSecret: () => Promise.reject(new Error('no password')) },
  };
  const candidates = await readNames({ ...start, ...runOn(io) }, names, line).catch(() => []);
  const safe = io.env['COMP_QUOTES_WORDS'] ? PRINTABLE_WORD : PLAIN_WORD;
  return candidates.filter(({ word }) => word.startsWith(typed) && safe.test(word));
}

async function readNames(start: Start, names: ClusterNames, { before, typed }: CommandLine): Promise<Candidate[]> {
  const program = TreeCommand.program(start.tool);
  const parsed = await program.select(before);
  // ETCDCTL_COMMAND_TIMEOUT is ignored: users set it for slow commands, and it would make Tab hang while the cluster
  // is down.
  const usualMs = names === 'keys' ? KEYS_TIMEOUT_MS : NAMES_TIMEOUT_MS;
  const askedMs = parsed.typed.has('commandTimeout') ? Number(parsed.flags['commandTimeout']) : usualMs;
  // The tests with real shells set this variable, because a busy machine would exceed the limit.
  const timeoutMs = Number(start.io.env['TEST_COMPLETION_TIMEOUT_MS']) || Math.min(askedMs, MAX_TIMEOUT_MS);
  return withTimeLimit(
    timeoutMs,
    () => new Error('timeout'),
    async (signal) => {
      using context = await openContext(start, program.selected, parsed);
      return await readers[names](await context.client(), typed, signal);
    },
  );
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
  async namespaces(client, typed, signal) {
    const { registryRoots } = await import('../../../ecosystem/kubernetes/index.ts');
    const folders = registryRoots.map((root) => `${root}namespaces/`);
    const lists = folders.map(async (folder) =>
      (await readers.keys(client, folder + typed, signal)).map(({ word }) => ({ word: word.slice(folder.length) })),
    );
    return (await Promise.all(lists)).flat();
  },
  leases: async ({ lease }, _typed, signal) =>
    (await lease.leaseLeases({ signal })).leases.map(({ ID }) => ({ word: hex16(ID) })),
  roles: async ({ auth }, _typed, signal) => (await auth.roleList({ signal })).roles.map((word) => ({ word })),
  users: async ({ auth }, _typed, signal) => (await auth.userList({ signal })).users.map((word) => ({ word })),
};

/**
 * Finds the cluster by the same steps as the command that is being completed. Lists of `--endpoints` must name one
 * cluster even for Go's commands, which could otherwise go to another cluster than Tab did.
 */
async function openContext(start: Start, selected: TreeCommand, parsed: Parsed): Promise<LiveContext> {
  // The command itself would refuse its incomplete arguments.
  const standIn = defineCommand({
    usage: '',
    flags: {},
    mutatesCluster: Boolean(selected.definition?.mutatesCluster),
    options: () => undefined,
    run: async () => undefined,
  });
  const chosen = withChosenEndpoints(start.io, standIn, false, parsed);
  const invocation = await validate({ ...start, ...chosen, selected, command: standIn, isLenient: false });
  return open(invocation, await resolve(invocation));
}
