import { trimSpace } from '../../../base/go/space.ts';
import { atLeast, inputLimits, limited } from '../../../base/index.ts';
import { asUtf8 } from '../../../base/text/saved-stream.ts';
import type { Compare, Init, RequestOp, TxnRequest, TxnResponse } from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { bool } from '../../flags/index.ts';
import { LineReader } from '../../io/input.ts';
import { exactly } from '../../command-parts/arguments.ts';
import { checkedRequest, warnOfRange } from '../del/del.ts';
import { parseCompare } from './compare.ts';
import { endOfInput, readRequests } from './read-requests.ts';

const flags = {
  interactive: bool(false, 'prompt for each part of the transaction', { short: 'i' }),
} as const;

/** The length of an escape such as `\xff`, which stands for one byte. */
const ESCAPE_BYTES = 4;
/** About as many operations as fit into a request of the default size. */
const MAX_LINES = 250_000;

/** Reads one part of the transaction up to an empty line, and calls `take` for each line. */
async function readPart(lines: LineReader, take: (line: string) => void): Promise<void> {
  for (;;) {
    const line = await lines.next();
    if (line === undefined) throw endOfInput();
    if (trimSpace(line) === '') return;
    take(trimSpace(line));
  }
}

async function readOps(context: Context, lines: LineReader): Promise<Init<RequestOp>[]> {
  const ops: Init<RequestOp>[] = [];
  await readRequests(lines, async ({ op, del }) => {
    ops.push(del ? { request_delete_range: await checkedRequest(context, del) } : op);
    if (del) await warnOfRange(context, del);
  });
  return ops;
}

async function run(context: Context, interactive: boolean): Promise<void> {
  const { kv } = await context.client();
  const { io, settings } = context;
  // Go's etcdctl prints its prompts on stdout. We do the same, except with table and yaml, where prompts go to stderr.
  const output = settings.format === 'table' || settings.format === 'yaml' ? io.stderr : io.stdout;
  const prompt = (text: string): void => {
    if (interactive) output.write(`${text}\n`);
  };
  const limit = atLeast(inputLimits.transaction, ESCAPE_BYTES * settings.client.maxRequestBytes);
  const lines = new LineReader(limited(asUtf8(io.stdin), limit), limit, MAX_LINES);
  const compare: Init<Compare>[] = [];
  prompt('compares:');
  await readPart(lines, (line) => void compare.push(parseCompare(line)));
  prompt('success requests (get, put, del):');
  const success = await readOps(context, lines);
  prompt('failure requests (get, put, del):');
  const failure = await readOps(context, lines);
  const request: Init<TxnRequest> = { compare, success, failure };
  const send = (sent: Init<TxnRequest>): Promise<TxnResponse> => kv.txn(sent, context.bounds);
  context.print.txn(await (settings.format === 'table' ? sendWithLeases(request, send) : send(request)));
}

const withValues = (op: Init<RequestOp>): Init<RequestOp> =>
  op.request_range ? { request_range: { ...op.request_range, keys_only: false } } : op;

/**
 * A table shows the lease of each key, but etcd 3.7 omits it from a keys-only response. A later read could not see the
 * keys as the transaction saw them. So the transaction asks for the values too, and they are removed from its response.
 */
async function sendWithLeases(
  { compare = [], success = [], failure = [] }: Init<TxnRequest>,
  send: (request: Init<TxnRequest>) => Promise<TxnResponse>,
): Promise<TxnResponse> {
  const response = await send({ compare, success: success.map(withValues), failure: failure.map(withValues) });
  const ops = response.succeeded ? success : failure;
  const responses = response.responses.map((result, at) => {
    const { response_range: range } = result;
    if (range === undefined || ops[at]?.request_range?.keys_only !== true) return result;
    return {
      ...result,
      response_range: { ...range, kvs: range.kvs.map((kv) => ({ ...kv, value: new Uint8Array(0) })) },
    };
  });
  return { ...response, responses };
}

export const command = defineCommand({
  usage: '',
  flags,
  mutatesCluster: true,
  onlyReports: false,
  prints: () => ['txn'],
  options: ({ interactive }, parsed) => {
    exactly(0, parsed, 'txn command does not accept argument');
    return interactive;
  },
  run,
});
