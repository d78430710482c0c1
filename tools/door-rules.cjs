// @ts-check
// Each dangerous act has one function with its guards inside. These rules for dependency-cruiser close the other ways.
const { readdirSync, readFileSync } = require('node:fs');

const sources = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.ts'))
  .map((name) => ({ path: `src/${name.replaceAll('\\', '/')}`, text: readFileSync(`src/${name}`, 'utf8') }));

/**
 * Forbids a call outside the allowed files. Imports cannot show the call of a client's method, or of one function of an
 * index, so the text is searched. The rule reports each import of an offending file.
 * @type {(name: string, comment: string, call: RegExp, allowed: string[]) => object}
 */
const callOnlyIn = (name, comment, call, allowed) => ({
  name,
  comment,
  severity: 'error',
  from: {
    path: ['^$', ...sources.filter(({ text }) => call.test(text)).map(({ path }) => path)],
    pathNot: allowed.map((path) => `^src/${path}`),
  },
  to: {},
});

const DOWNLOAD = 'Call downloadSnapshot or streamSnapshot of src/operations/backup';
const OPEN = 'Call withKeysOf of src/offline/rescue/open-keys.ts';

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
  callOnlyIn(
    'download-snapshots-with-guards',
    DOWNLOAD,
    /maintenance\s*\.snapshot\b|\bsnapshot\b.*\} = \S*maintenance/,
    [
      'operations/backup/receive.ts',
      // The server answers the call, and a test cluster returns the data of its own leader in memory.
      '(server|embed)/',
    ],
  ),
  callOnlyIn('download-snapshots-with-all-steps', DOWNLOAD, /\bdownloadCurrent\b|\/receive\.ts'/, [
    'operations/backup/(download|current-snapshot|stream).ts',
  ]),
  callOnlyIn(
    'open-keys-with-guards',
    OPEN,
    /\b(openSource|openDatabase|withDatabase|readDatabase|snapshotChunks|contentsOf|withUnpacked)\(/,
    [
      // The readers themselves. `restore` checks the digest while it copies, and takes no member's files.
      '(offline|server|storage)/',
      // It exists to read damaged files.
      'cli/commands/utl/salvage.ts',
      // They open the file that withKeysOf has passed to them.
      'cli/command-parts/snapshot-keys.ts',
      'cli/commands/snapshot/verify.ts',
      'embed/data/first-keys.ts',
      // They verify each file, and return no keys.
      'operations/backup/(check/checksums|check/examine|current-snapshot|histories|save|unpacked-copies).ts',
      // `doctor` reads logs from archives. The second file has a function of the same name.
      'host/(etcd-log/read-log|machine/examine/data-directory).ts',
      // It has verified the whole file, including its digest.
      'cli/commands/snapshot/save-first.ts',
      // The digest was checked during the download.
      'operations/history/temporary-snapshots.ts',
    ],
  ),
];
