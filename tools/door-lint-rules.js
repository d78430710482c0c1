// @ts-check
// Each dangerous act has one function with its guards inside. These rules for oxlint refuse the names that lead past it,
// however they are imported or renamed. .oxlintrc.json lists the files that may use them.

/** @typedef {{ type: string, [field: string]: any }} Node */
/** @typedef {{ report(problem: { node: Node, message: string }): void }} RuleContext */

/** @type {(node: Node | null | undefined) => string | undefined} */
const lastName = (node) => (node?.type === 'MemberExpression' ? node.property.name : node?.name);

/**
 * Reports each name that is imported, exported again, read as a property or destructured, as after `await import()`.
 * @param {string} message
 * @param {(name: string, owner: string | undefined) => boolean} isRefused gets the name of the object too, if it has one
 */
const refusing = (message, isRefused) => ({
  /** @param {RuleContext} context */
  create(context) {
    /** @type {(node: Node, owner?: Node) => void} */
    const check = (node, owner) => {
      if (isRefused(node.name ?? node.value, lastName(owner))) context.report({ node, message });
    };
    return {
      ImportSpecifier: (/** @type {Node} */ node) => check(node.imported),
      ExportSpecifier: (/** @type {Node} */ node) => node.parent.source && check(node.local),
      MemberExpression: (/** @type {Node} */ node) => check(node.property, node.object),
      'ObjectPattern > Property': (/** @type {Node} */ node) => check(node.key, node.parent.parent.init),
    };
  },
});

const DOWNLOAD = 'Call downloadSnapshot or streamSnapshot of src/operations/backup.';
const READERS = [
  'openSource',
  'openDatabase',
  'withDatabase',
  'readDatabase',
  'snapshotChunks',
  'contentsOf',
  'withUnpacked',
];

export default {
  meta: { name: 'doors' },
  rules: {
    'download-with-guards': refusing(DOWNLOAD, (name, owner) => name === 'snapshot' && owner === 'maintenance'),
    'download-with-all-steps': refusing(DOWNLOAD, (name) => name === 'downloadCurrent'),
    'open-keys-with-guards': refusing('Call withKeysOf of src/offline/rescue/open-keys.ts.', (name) =>
      READERS.includes(name),
    ),
  },
};
