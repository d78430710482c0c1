// @ts-check
// oxlint's rules of our own. docs/internals/architecture.md explains messages.

const PREFIX = /(^|\n|\\n)\s*(hint|cause|Warning): /;

/** @typedef {{ type: string, [field: string]: any }} Node */
/** @typedef {{ report(problem: { node: Node, message: string }): void }} RuleContext */

/** @type {(node: Node) => string | undefined} */
const lastName = (node) => (node.type === 'MemberExpression' ? node.property.name : node.name);

export default {
  meta: { name: 'messages' },
  rules: {
    'no-prefix': {
      /** @param {RuleContext} context */
      create(context) {
        /** @type {(node: Node, text: unknown) => void} */
        const check = (node, text) => {
          if (typeof text === 'string' && PREFIX.test(text))
            context.report({ node, message: 'The reporter adds this prefix. Use the tag hint, cause or warning.' });
        };
        return {
          Literal: (/** @type {Node} */ node) => check(node, node.value),
          TemplateElement: (/** @type {Node} */ node) => check(node, node.value.raw),
        };
      },
    },
    'no-stderr-write': {
      /** @param {RuleContext} context */
      create: (context) => ({
        MemberExpression(/** @type {Node} */ node) {
          if (node.property.name === 'write' && lastName(node.object) === 'stderr')
            context.report({ node, message: 'Only the reporter writes messages. Use report or inform.' });
        },
      }),
    },
  },
};
