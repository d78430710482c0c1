/** Finds the templates in the source that an alias can break: chains, pipes, and commands with their own endpoints. */
import * as ts from 'typescript/ast';
import { etcdctlAt, type PrintedFlags } from '../../../../src/base/index.ts';
import { textOf } from '../../../support/advice.ts';
import { isBuilt, pathOf, placeOf } from '../../../support/source-nodes.ts';

const fileOf = (node: ts.Node): string => pathOf(node).replace(/^src\//, '');

/** These files hold the builder, whole shell scripts, or text that is no command. */
const NO_TEMPLATES =
  /^(server|storage|protocol|host\/etcd-log|ecosystem\/shell|embed)\/|^base\/advice\/(printed-chain|shell-quote)|^cli\/(printers\/|commands\/(completion|sandbox-shell|snapshot\/browse|watch\/watch)|connection\/kubectl\/certificates)|manifest\/field-managers|^operations\/export-import\/(input-kind|mapping\/yaml-checks)/;

/** Returns the texts that join commands without the builder. No alias of etcdctl changes `$(date …)`, `$(id …)` or `$(command …)`. */
export const joinedByHand = (nodes: readonly ts.Node[]): string[] =>
  nodes
    .filter((node) => ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node))
    .filter(
      (node) =>
        /(^|\s)(&&|\|\|)(\s|$)| \| |[$<]\((?!date |id |command )/.test(node.text) && !NO_TEMPLATES.test(fileOf(node)),
    )
    .filter((node) => !ts.findAncestor(node, (each) => /^(new RegExp\(|String\.raw`)/.test(each.getText())))
    .map(placeOf);

/** Counts the calls of the builder in each file. */
export function chainsByFile(nodes: readonly ts.Node[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const node of nodes.filter(ts.isCallExpression)) {
    if (/^(chain|pipeline)$/.test(node.expression.getText()) && node.getSourceFile().text.includes('/printed-chain.ts'))
      if (!NO_TEMPLATES.test(fileOf(node))) counts[fileOf(node)] = (counts[fileOf(node)] ?? 0) + 1;
  }
  return counts;
}

const namesEndpoints = (node: ts.Node): boolean => /\bendpoints\b/.test(node.getText());

/** Whether a template's tag is `etcdctlAt({ endpoints })`, also through a constant in the same function. */
function hasOwnTag({ tag }: ts.TaggedTemplateExpression): boolean {
  const scope = ts.findAncestor(tag, ts.isFunctionLike)?.getText() ?? '';
  return namesEndpoints(tag) || /const etcdctl = etcdctlAt\(\{ endpoints/.test(scope);
}

const isEndpointsFlag = (value: ts.Expression): boolean => ts.isObjectLiteralExpression(value) && namesEndpoints(value);

/**
 * Builds each template that has its own endpoints. `url` takes the place of these endpoints, and a sample takes the
 * place of every other value.
 */
export function commandsWithEndpoints(nodes: readonly ts.Node[], url: string): string[] {
  const commands = nodes.filter(isBuilt).flatMap((node) => {
    const { template } = node;
    const spans = ts.isTemplateExpression(template) ? template.templateSpans : [];
    const head = ts.isTemplateExpression(template) ? template.head.text : template.text;
    const literals = [head, ...spans.map(({ literal }) => literal.text)];
    const isOwn =
      /(?<!compare)-endpoints=/.test(literals.join()) || spans.some(({ expression }) => isEndpointsFlag(expression));
    if (node.tag.getText() === 'etcdutl' || !(isOwn || hasOwnTag(node))) return [];
    const values = spans.map(({ expression }, at): string | PrintedFlags => {
      if (ts.isObjectLiteralExpression(expression)) return isEndpointsFlag(expression) ? { endpoints: url } : {};
      return literals[at]!.endsWith('endpoints=') ? url : literals[at]!.endsWith('urls=') ? 'https://127.0.0.1:1' : '1';
    });
    const built = etcdctlAt(isOwn ? {} : { endpoints: url })(Object.assign(literals, { raw: literals }), ...values);
    return textOf(built)
      .replace(/(?<=endpoints=)[A-Z_-]+/, url)
      .replace(/(?<=urls=)[A-Z_-]+/, 'https://127.0.0.1:1');
  });
  return [...new Set(commands)];
}
