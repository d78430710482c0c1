// @ts-check
// Rules for oxlint that refuse the forms which Node.js 26 has replaced. See "Style" in CONTRIBUTING.md.

/** @typedef {{ type: string, [field: string]: any }} Node */
/** @typedef {{ sourceCode: { getText(node: Node): string }, report(problem: { node: Node, message: string }): void }} RuleContext */

/** @type {(selector: string, oldForm: RegExp, message: string) => object} */
const refusing = (selector, oldForm, message) => ({
  create: (/** @type {RuleContext} */ context) => ({
    [selector](/** @type {Node} */ node) {
      if (oldForm.test(context.sourceCode.getText(node))) context.report({ node, message });
    },
  }),
});

export default {
  meta: { name: 'habits' },
  rules: {
    'prefer-using': refusing(
      'TryStatement > .finalizer',
      /^\{\s*(await )?\w+\??\.(close|release|abort)\(\);\s*\}$/,
      'Declare the resource with `using`.',
    ),
    'no-timer-promise': refusing(
      'NewExpression[callee.name="Promise"]',
      /^new Promise\S*\(\((\w+)\) => set(Timeout|Immediate)\(\1\b/,
      'Use sleep or nextTurn.',
    ),
    'prefer-get-or-insert': refusing(
      'CallExpression[callee.property.name="set"]',
      /^([\w.#]+)\.set\(([\w.]+), (\[\.\.\.)?\(\1\.get\(\2\) \?\? (\[\]|new )/,
      'Use getOrInsert.',
    ),
  },
};
