/** Reads the source as syntax trees, for the checks of printed commands. */
import { readdirSync, readFileSync } from 'node:fs';
import ts from 'typescript';

export function parse(path: string, text: string): ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
  return nodes;
}

/** Returns all nodes of the source files whose text matches. */
export const sourceNodes = (filter: RegExp): ts.Node[] =>
  readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => [`src/${path}`, readFileSync(`src/${path}`, 'utf8')] as const)
    .filter(([, text]) => filter.test(text))
    .flatMap(([path, text]) => parse(path, text));

export const placeOf = (node: ts.Node): string => `${node.getSourceFile().fileName}: ${node.getText().slice(0, 120)}`;

/** Whether a node is a template with the tag `etcdctl`, `etcdctlAt(…)` or `etcdutl`. */
export const isBuilt = (node: ts.Node): node is ts.TaggedTemplateExpression =>
  ts.isTaggedTemplateExpression(node) && /^etcd[cu]tl/.test(node.tag.getText());
