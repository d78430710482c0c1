/**
 * Makes the tables of docs/reference/json.md from the interfaces in src/cli/printers/documents. The page's other text is written
 * by hand. The interfaces use no types from elsewhere, so their syntax is enough, and no type checker has to be loaded.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as ts from 'typescript/ast';
import { root } from '../project.ts';
import { parseSource } from '../syntax.ts';

const FOLDER = join(root, 'src/cli/printers/documents');
const TABLE = /^(<!-- fields of (\w+) -->\n).*?(<!-- end -->)$/gms;
const TABLE_HEAD = '| field | type | meaning |\n|---|---|---|\n';

/** How the JSON encoder prints each type of TypeScript. */
const JSON_TYPES: Readonly<Record<string, string>> = {
  string: 'string',
  number: 'number',
  boolean: 'boolean',
  bigint: 'int64',
  Uint8Array: 'base64',
  object: 'object',
  unknown: 'any',
  'Readonly<Record<string, string | number>>': 'map',
};

interface Documents {
  readonly interfaces: ReadonlyMap<string, ts.InterfaceDeclaration>;
  /** The heading above each interface that has its own table. Other tables link there instead of repeating its fields. */
  readonly headings: ReadonlyMap<string, string>;
}

/** Returns the page with a current table between each `<!-- fields of NAME -->` and the next `<!-- end -->`. */
export function withJsonTables(page: string): string {
  const headingAt = (index: number): string => [...page.slice(0, index).matchAll(/^#+ (.*)$/gm)].at(-1)?.[1] ?? '';
  const documents = {
    interfaces: readInterfaces(),
    headings: new Map([...page.matchAll(TABLE)].map(({ 2: name = '', index }) => [name, headingAt(index)])),
  };
  const missing = [...documents.interfaces.keys()].filter(
    (name) => name.endsWith('Json') && !documents.headings.has(name),
  );
  if (missing.length > 0) throw new Error(`docs/reference/json.md needs a table for ${missing.join(', ')}`);
  return page.replaceAll(
    TABLE,
    (_, begin: string, name: string, end: string) => `${begin}\n${TABLE_HEAD}${rowsOf(name, '', documents)}\n${end}`,
  );
}

function readInterfaces(): Documents['interfaces'] {
  const declarations = readdirSync(FOLDER).flatMap((file) =>
    parseSource(file, readFileSync(join(FOLDER, file), 'utf8')).statements.filter(ts.isInterfaceDeclaration),
  );
  const interfaces = new Map(declarations.map((declaration) => [declaration.name.text, declaration]));
  if (interfaces.size < declarations.length) throw new Error(`two interfaces in ${FOLDER} have the same name`);
  return interfaces;
}

/** The fields of a nested object follow the object's own row, with paths such as `members[].name`. */
function rowsOf(name: string, path: string, documents: Documents): string {
  const declaration = documents.interfaces.get(name);
  if (declaration === undefined) throw new Error(`${FOLDER} has no interface ${name}`);
  const inherited = (declaration.heritageClauses?.[0]?.types ?? []).map((base) => {
    const heading = documents.headings.get(base.getText());
    return heading === undefined
      ? rowsOf(base.getText(), path, documents)
      : `| \`${path}*\` | | The fields of ${link(heading)}. |\n`;
  });
  const own = declaration.members.filter(ts.isPropertySignatureDeclaration).map((field) => {
    const meaning = ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(field)[0]?.comment);
    const fieldPath = path + field.name.getText();
    if (meaning === undefined || field.type === undefined)
      throw new Error(`${name}: ${fieldPath} needs a type and a comment`);
    const { text, rows } = describe(field.type, fieldPath, documents);
    const mark = field.postfixToken === undefined ? '' : '?';
    return `| \`${fieldPath}${mark}\` | ${text} | ${meaning.replaceAll('\n', ' ')} |\n${rows}`;
  });
  return [...inherited, ...own].join('');
}

/** Returns the cell for a type, and the rows of the fields that are nested in it. */
function describe(type: ts.TypeNode, path: string, documents: Documents): { text: string; rows: string } {
  const source = type.getText();
  if (ts.isTypeOperatorNode(type)) return describe(type.type, path, documents);
  if (ts.isLiteralTypeNode(type)) return { text: `\`${source.replaceAll("'", '"')}\``, rows: '' };
  if (ts.isArrayTypeNode(type)) {
    const { text, rows } = describe(type.elementType, `${path}[]`, documents);
    return { text: `list of ${text}`, rows };
  }
  if (ts.isUnionTypeNode(type)) {
    const parts = type.types.map((part) => describe(part, path, documents));
    return {
      text: parts.map(({ text }) => text).join(parts.length > 2 ? ', ' : ' or '),
      rows: parts.map(({ rows }) => rows).join(''),
    };
  }
  const heading = documents.headings.get(source);
  const text = JSON_TYPES[source] ?? (heading && link(heading));
  return text === undefined ? { text: 'object', rows: rowsOf(source, `${path}.`, documents) } : { text, rows: '' };
}

const link = (heading: string): string => `[${heading}](#${heading.toLowerCase().replaceAll(' ', '-')})`;
