// TypeScript's compiler is a native program. Its API starts that program, which ends together with this process.
import type { Node, SourceFile } from 'typescript/ast';
import { API } from 'typescript/sync';

let api: API | undefined;

export const compiler = (): API => (api ??= new API());

/** Returns the syntax tree of a text. The tree is a copy, so the compiler need not keep its own. */
export function parseSource(path: string, text: string): SourceFile {
  using parsed = compiler().createSourceFile(path, text);
  return parsed.sourceFile;
}

/** Returns a node and all nodes below it, in the order of the text. */
export function descendantsOf(root: Node): Node[] {
  const nodes: Node[] = [];
  const visit = (node: Node): void => {
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(root);
  return nodes;
}
