// @ts-check
// Each dangerous act has one function with its guards inside. These rules for dependency-cruiser close the other ways.
// Where the file of an import does not show the act, door-lint-rules.js looks at the names.

module.exports = [
  {
    name: 'many-keys-have-one-door',
    comment: 'Get the function that writes from src/operations/many-keys, which runs the guards',
    severity: 'error',
    from: { path: '^src/', pathNot: '^src/operations/(many-keys|guarded-writer|object-guards)/' },
    to: { path: '^src/operations/(guarded-writer/run|object-guards/guard)\\.ts$' },
  },
  {
    name: 'only-the-mirror-has-its-own-writer',
    comment: 'The mirror calls admitWrites before its first copy. Others write through src/operations/many-keys',
    severity: 'error',
    from: { path: '^src/', pathNot: '^src/operations/mirror/' },
    to: { path: '^src/operations/mirror/write\\.ts$' },
  },
  {
    name: 'download-snapshots-with-all-steps',
    comment: 'Call downloadSnapshot or streamSnapshot of src/operations/backup',
    severity: 'error',
    from: { path: '^src/', pathNot: '^src/operations/backup/(download|current-snapshot|stream)\\.ts$' },
    to: { path: '^src/operations/backup/receive\\.ts$' },
  },
];
