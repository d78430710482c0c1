/** What the commands for keys and the watches share: their first argument, their errors and their output. */
import { formatJson } from '../../../base/go/json.ts';
import { hint } from '../../../base/index.ts';
import { type KeyEvent, type V2Client, V2Error } from '../../../client/v2/index.ts';
import { type Call, missingArgument } from '../command.ts';
import { serverError } from '../failures.ts';

export function keyOf(call: Call): string {
  const [key] = call.args;
  if (key === undefined) throw missingArgument(call, 'key');
  return key;
}

export const withKeys = (call: Call, changes: boolean, use: (client: V2Client) => Promise<void>): Promise<void> =>
  call.connect({ changes }, use).catch((error: unknown) => {
    throw error instanceof V2Error ? serverError(error) : error;
  });

export function printEvent(call: Call, { action, node, prevNode, index }: KeyEvent): void {
  const { globals, print } = call;
  const previous = `PrevNode.Value: ${prevNode?.value ?? ''}`;
  switch (globals.output) {
    case 'simple':
      return print(action === 'delete' ? previous : node.value);
    case 'extended':
      return print(
        `Key: ${node.key}`,
        `Created-Index: ${node.createdIndex}`,
        `Modified-Index: ${node.modifiedIndex}`,
        ...(prevNode ? [previous] : []),
        `TTL: ${node.ttl ?? 0}`,
        `Index: ${index}`,
        ...(action === 'delete' ? [] : ['', node.value]),
      );
    case 'json':
      return print(formatJson({ action, node, prevNode }));
    default:
      call.reporter.report(`Unsupported output format: ${globals.output}`);
      return call.reporter.report(hint`the formats are simple, extended, json`);
  }
}
