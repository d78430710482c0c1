/** Reads the text of the help from the command trees, for the man pages and the reference. */
import { etcdctlTree } from '../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../src/cli/etcdutl-tree.ts';
import type { FlagSpecs } from '../src/cli/flags/index.ts';
import { aliasOf, type CommandNode } from '../src/cli/program/command-node.ts';
import { flagGroups, type Page, pageOf } from '../src/cli/program/help/pages/index.ts';
import { inheritedFlags } from '../src/cli/program/program.ts';

export interface CommandDoc {
  readonly node: CommandNode;
  /** The words of the command, beginning with its tool. */
  readonly names: readonly string[];
  readonly alias: string | undefined;
  /** The forms of the arguments that follow the names. */
  readonly usages: readonly string[];
  /** The purpose, the caveat and the details, as paragraphs. */
  readonly description: string;
  /** The flags under their headings. Only a tool itself has the global flags. */
  readonly groups: ReadonlyMap<string, FlagSpecs>;
  readonly examples: Page['examples'];
  readonly children: readonly CommandDoc[];
}

async function commandDoc(node: CommandNode, above: readonly CommandNode[]): Promise<CommandDoc> {
  const path = [...above, node];
  const parent = above.at(-1);
  const command = await node.load?.();
  const page = pageOf(path);
  return {
    node,
    names: path.map(({ name }) => name),
    alias: parent && aliasOf(node, parent),
    usages: [command?.usage ?? '<command>', ...(page.otherUsages ?? [])],
    description: [page.purpose, page.caveat ?? [], page.details ?? []].flat().join('\n\n'),
    groups: flagGroups(page, { ...inheritedFlags(parent === undefined ? path : path.slice(1)), ...command?.flags }),
    examples: page.examples,
    children: await Promise.all((node.children ?? []).map((child) => commandDoc(child, path))),
  };
}

/** Describes etcdctl and etcdutl, in this order. */
export const toolDocs = (): Promise<[CommandDoc, CommandDoc]> =>
  Promise.all([commandDoc(etcdctlTree, []), commandDoc(etcdutlTree, [])]);

export const withDescendants = (doc: CommandDoc): CommandDoc[] => [doc, ...doc.children.flatMap(withDescendants)];
