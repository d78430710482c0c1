/** Reads the source as syntax trees, for the checks of printed commands. */
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import * as ts from 'typescript/ast';
import { compiler, descendantsOf, parseSource } from '../../tools/syntax.ts';

export const parse = (path: string, text: string): ts.Node[] => descendantsOf(parseSource(path, text));

/** Returns all nodes of the source files whose text matches. */
export const sourceNodes = (filter: RegExp): ts.Node[] =>
  readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => [`src/${path}`, readFileSync(`src/${path}`, 'utf8')] as const)
    .filter(([, text]) => filter.test(text))
    .flatMap(([path, text]) => parse(path, text));

/** Returns the path of a node's file, from the project's root. */
export const pathOf = (node: ts.Node): string =>
  posix.relative(compiler().getCurrentDirectory(), node.getSourceFile().fileName);

export const placeOf = (node: ts.Node): string => `${pathOf(node)}: ${node.getText().slice(0, 120)}`;

/** Whether a node is a template with the tag `etcdctl`, `etcdctlAt(…)` or `etcdutl`. */
export const isBuilt = (node: ts.Node): node is ts.TaggedTemplateExpression =>
  ts.isTaggedTemplateExpression(node) && /^etcd[cu]tl/.test(node.tag.getText());
