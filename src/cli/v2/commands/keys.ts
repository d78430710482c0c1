import { inputLimits, rawText, readLimited } from '../../../base/index.ts';
import { type Fields, type KeyNode, requestKey } from '../../../client/v2/index.ts';
import { CliError } from '../../errors/errors.ts';
import { bool, int64, string } from '../../flags/index.ts';
import { type Call, missingArgument, v2Command, type V2Commands, V2Exit } from '../command.ts';
import { keyOf, printEvent, withKeys } from './key-parts.ts';

const ttl = int64(0n, 'the time to live in seconds');
const sort = bool(false, 'sort the keys');
const quorum = bool(false, 'read through a quorum', { short: 'q' });
const expectedValue = string('', 'only if the key has this value');
const expectedIndex = int64(0n, 'only if the key was last changed at this index');

type CallWithTtl = Call<{ readonly ttl: bigint }>;

const ttlOf = ({ flags }: CallWithTtl): Fields => ({ ttl: flags.ttl > 0n ? flags.ttl : undefined });

const conditions = (value: string, index: bigint): Fields => ({
  prevValue: value || undefined,
  prevIndex: BigInt.asUintN(64, index) || undefined,
});

function change(
  call: Call,
  method: 'PUT' | 'POST' | 'DELETE',
  query: Fields,
  form?: () => Promise<Fields>,
): Promise<void> {
  const key = keyOf(call);
  return withKeys(call, true, async (client) => {
    const event = await requestKey(client, method, key, query, await form?.());
    const isForDirectory = method === 'DELETE' ? event.node.dir : query['dir'];
    if (!isForDirectory || call.globals.output !== 'simple') printEvent(call, event);
  });
}

/** As in Go, the value is read after the client is set up, because stdin may begin with the password. */
const writeValue = (call: CallWithTtl, method: 'PUT' | 'POST', query: Fields): Promise<void> =>
  change(call, method, query, async () => {
    const { io, args } = call;
    const value = args[1] ?? rawText(await readLimited(io.stdin, inputLimits.value));
    if (args.length === 1 && value === '') throw missingArgument(call, 'value');
    return { value, ...ttlOf(call) };
  });

/** @param prevExist whether the directory must exist, or must not. Undefined accepts both. */
const directoryCommand = (summary: string, prevExist: boolean | undefined) =>
  v2Command({
    summary,
    usage: '<key>',
    flags: { ttl },
    run: (call) => change(call, 'PUT', { dir: true, prevExist }, async () => ttlOf(call)),
  });

const descendants = ({ nodes }: KeyNode): KeyNode[] =>
  (nodes ?? []).flatMap((node) => [node].concat(descendants(node)));

export const keyCommands: V2Commands = {
  get: v2Command({
    summary: 'Print the value of a key',
    usage: '<key>',
    flags: { sort, quorum },
    run(call) {
      const key = keyOf(call);
      const query = { recursive: false, sorted: call.flags.sort, quorum: call.flags.quorum };
      return withKeys(call, false, async (client) => {
        const event = await requestKey(client, 'GET', key, query);
        if (event.node.dir) throw new CliError(V2Exit.Failure, `${event.node.key}: is a directory`);
        printEvent(call, event);
      });
    },
  }),
  ls: v2Command({
    summary: 'List a directory',
    usage: '[key]',
    flags: {
      sort,
      quorum,
      recursive: bool(false, 'also list the directories below it', { short: 'r' }),
      p: bool(false, 'append a slash to directories', { short: 'p' }),
    },
    run: (call) =>
      withKeys(call, false, async (client) => {
        const { flags, args, globals, io } = call;
        const query = { recursive: flags.recursive, sorted: flags.sort, quorum: flags.quorum };
        const event = await requestKey(client, 'GET', args[0] ?? '/', query);
        if (globals.output !== 'simple') return printEvent(call, event);
        const nodes = event.node.dir ? descendants(event.node) : [event.node];
        return io.stdout.write(nodes.map(({ key, dir }) => (dir && flags.p ? `${key}/\n` : `${key}\n`)).join(''));
      }),
  }),
  set: v2Command({
    summary: 'Set a key. Without a value, read it from stdin',
    usage: '[--] <key> <value>',
    flags: { ttl, swapWithValue: expectedValue, swapWithIndex: expectedIndex },
    run: (call) => writeValue(call, 'PUT', conditions(call.flags.swapWithValue, call.flags.swapWithIndex)),
  }),
  mk: v2Command({
    summary: 'Create a key that does not exist',
    usage: '<key> <value>',
    flags: { ttl, inOrder: bool(false, 'create a numbered key in the directory <key>') },
    run: (call) => (call.flags.inOrder ? writeValue(call, 'POST', {}) : writeValue(call, 'PUT', { prevExist: false })),
  }),
  update: v2Command({
    summary: 'Change a key that exists',
    usage: '<key> <value>',
    flags: { ttl },
    run: (call) => writeValue(call, 'PUT', { prevExist: true }),
  }),
  rm: v2Command({
    summary: 'Remove a key or a directory',
    usage: '<key>',
    flags: {
      dir: bool(false, 'also remove an empty directory'),
      recursive: bool(false, 'also remove a directory with everything in it', { short: 'r' }),
      withValue: expectedValue,
      withIndex: expectedIndex,
    },
    run(call) {
      const { dir, recursive, withValue, withIndex } = call.flags;
      return change(call, 'DELETE', {
        dir: dir || undefined,
        recursive: recursive || undefined,
        ...conditions(withValue, withIndex),
      });
    },
  }),
  mkdir: directoryCommand('Create a directory', false),
  setdir: directoryCommand('Create a directory, even in the place of a key', undefined),
  updatedir: directoryCommand('Change the time to live of a directory', true),
  rmdir: v2Command({
    summary: 'Remove an empty directory or a key',
    usage: '<key>',
    flags: {},
    run: (call) => change(call, 'DELETE', { dir: true }),
  }),
};
