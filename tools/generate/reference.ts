/**
 * Makes the pages and the kinds of the commands from the command trees, the lists of doctor's codes, the tables of
 * docs/reference/json.md, and the library's reference: `npm run generate:reference`.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../project.ts';
import { COMMAND_KINDS_FILE, commandKindsText } from './command-kinds.ts';
import { COMMAND_FOLDERS, commandPages } from './command-pages.ts';
import { doctorFiles } from './doctor-codes.ts';
import { withJsonTables } from './json-reference.ts';
import { withLibraryReference } from './library-reference.ts';

const pages = await commandPages();
for (const folder of COMMAND_FOLDERS) {
  rmSync(join(root, folder), { recursive: true, force: true });
  mkdirSync(join(root, folder));
}
for (const [path, text] of [...pages, ...doctorFiles()]) writeFileSync(join(root, path), text);
writeFileSync(join(root, COMMAND_KINDS_FILE), await commandKindsText());
const jsonPage = join(root, 'docs', 'reference', 'json.md');
writeFileSync(jsonPage, withJsonTables(readFileSync(jsonPage, 'utf8')));
const libraryPage = join(root, 'docs', 'reference', 'library.md');
writeFileSync(libraryPage, withLibraryReference(readFileSync(libraryPage, 'utf8')));
