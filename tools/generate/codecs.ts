import * as ts from 'typescript/ast';
import { parseSource } from '../syntax.ts';

const IMPORT = 'import { rawTextBytes } from "../../../../base/index.ts";';
const WRITER = 'new BinaryWriter()';
const EMPTY_ARRAY = 'new Uint8Array(0)';
const DEPTH_CHECK = 'previousRecursionDepth >= 100';
/** A nested transaction takes two levels, and etcd accepts 128 of them by default. */
const MAX_DEPTH = 1000;

/**
 * Makes three changes to ts-proto's output for which it has no option. Strings keep invalid UTF-8 from the command line,
 * for the server to accept or refuse. Messages share one empty byte array: creating two for each key of a large range
 * takes as long as the rest of the decoding. And messages may be nested more deeply.
 */
export function adaptCodec(source: string): string {
  const file = parseSource('codec.ts', source);
  const edits: { start: number; end: number; text: string }[] = [];
  const replace = (node: ts.Node, text: string): void =>
    void edits.push({ start: node.getStart(), end: node.end, text });
  const visit = (node: ts.Node): void => {
    if (ts.isNewExpression(node) && node.getText() === EMPTY_ARRAY) replace(node, 'NO_BYTES');
    else if (ts.isBinaryExpression(node) && node.getText() === DEPTH_CHECK) replace(node.right, String(MAX_DEPTH));
    else if (ts.isNewExpression(node) && node.getText() === WRITER) replace(node, 'new BinaryWriter(rawTextBytes)');
    else node.forEachChild(visit);
  };
  visit(file);
  if (edits.some(({ text }) => text === 'NO_BYTES')) {
    const start = file.statements.find((statement) => !ts.isImportDeclaration(statement))!.getStart();
    edits.push({ start, end: start, text: `const NO_BYTES = ${EMPTY_ARRAY};\n\n` });
  }
  for (const statement of file.statements.filter(ts.isImportDeclaration)) {
    if (statement.moduleSpecifier.getText() === '"@bufbuild/protobuf/wire"')
      replace(statement, `${statement.getText()}\n${IMPORT}`);
  }
  return edits
    .toSorted((a, b) => b.start - a.start)
    .reduce((result, { start, end, text }) => result.slice(0, start) + text + result.slice(end), source);
}
