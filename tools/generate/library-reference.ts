/**
 * Makes the reference in docs/reference/library.md from the exports of the package's entry points and their comments. It
 * prints types as the source has them, so their syntax is enough, and no type checker has to be loaded.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as ts from 'typescript/ast';
import { root } from '../project.ts';
import { code, fenced, inline, table } from './markdown.ts';
import { parseSource } from '../syntax.ts';

const ENTRY_POINTS = {
  'The client': 'src/library/index.ts',
  'Test clusters': 'src/embed/index.ts',
  Operations: 'src/library/operations/index.ts',
};
const GENERATED = /^(<!-- written by npm run generate:reference -->\n).*(<!-- end -->)$/ms;
/** etcd's messages and enums have the names of its .proto files, and are not described again. */
const ETCD_TYPES = join(root, 'src/protocol');
/** Of the types of doctor's report, only the exported types are described. */
const DOCTOR_TYPES = join(root, 'src/operations/doctor');
/** These exports are the way into an entry point, and stand before its other exports. */
const FIRST = ['connect', 'ConnectOptions', 'Etcd', 'startCluster', 'ClusterOptions', 'CommonOptions', 'Cluster'];

type Declaration =
  | ts.FunctionDeclaration
  | ts.VariableDeclaration
  | ts.ClassDeclaration
  | ts.InterfaceDeclaration
  | ts.TypeAliasDeclaration;
type Member = ts.TypeElement | ts.ClassElement;

const sources = new Map<string, ts.SourceFile>();

function sourceOf(path: string): ts.SourceFile {
  const source = sources.get(path) ?? parseSource(path, readFileSync(path, 'utf8'));
  sources.set(path, source);
  return source;
}

/** Follows imports and exports to the declarations of a name. A function has a declaration for each overload. */
function declarationsOf(source: ts.SourceFile, name: string): Declaration[] {
  return source.statements.flatMap((statement): Declaration[] => {
    if (ts.isVariableStatement(statement))
      return statement.declarationList.declarations.filter((each) => each.name.getText() === name);
    const isType = ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement);
    if (isType || ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement))
      return statement.name?.text === name ? [statement] : [];
    const link = linksOf(statement).find((each) => each.name === name);
    if (link === undefined || !link.from.startsWith('.')) return [];
    const path = join(dirname(source.fileName), link.from);
    return path.startsWith(ETCD_TYPES) ? [] : declarationsOf(sourceOf(path), link.original);
  });
}

/** The names that a statement imports from another file, or exports from it. */
function linksOf(statement: ts.Statement): { name: string; original: string; from: string }[] {
  if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) return [];
  const names = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : statement.exportClause;
  const from = statement.moduleSpecifier?.getText().slice(1, -1) ?? '';
  const elements = names && (ts.isNamedImports(names) || ts.isNamedExports(names)) ? [...names.elements] : [];
  return elements.map(({ name, propertyName = name }) => ({ name: name.text, original: propertyName.text, from }));
}

/** Returns the page with a current reference between its two markers. */
export function withLibraryReference(page: string): string {
  if (!GENERATED.test(page)) throw new Error('docs/reference/library.md lacks the markers of its generated part');
  const described = new Set<Declaration>();
  const sections = Object.entries(ENTRY_POINTS).map(([title, path]) => {
    const source = sourceOf(join(root, path));
    const names = source.statements.flatMap(linksOf).map(({ name }) => name);
    const first = FIRST.filter((name) => names.includes(name));
    const queue = [...first, ...names.toSorted()].map((name) => declarationsOf(source, name));
    const texts: string[] = [];
    // The queue grows by the types that the exports refer to.
    for (const found of queue) {
      const [declaration] = found;
      if (declaration === undefined || described.has(declaration)) continue;
      described.add(declaration);
      texts.push(`### ${declaration.name?.getText()}\n\n${describe(declaration, found)}`);
      const referred = found.flatMap(typeNamesIn).map((name) => declarationsOf(declaration.getSourceFile(), name));
      queue.push(...referred.filter(([type]) => !type?.getSourceFile().fileName.startsWith(DOCTOR_TYPES)));
    }
    return [`## ${title}`, ...texts, ...enumsOf(source)].join('\n\n');
  });
  return page.replace(GENERATED, (_, begin: string, end: string) => `${begin}\n${sections.join('\n\n')}\n\n${end}`);
}

/** The names of the types in a declaration, without those in its implementation. */
function typeNamesIn(node: ts.Node): string[] {
  if (ts.isBlock(node) || ts.isConstructorDeclaration(node)) return [];
  if (ts.isPropertyDeclaration(node) && isHiddenField(node)) return [];
  const isBase = ts.isExpressionWithTypeArguments(node);
  const names = ts.isTypeReferenceNode(node) ? [node.typeName.getText()] : isBase ? [node.expression.getText()] : [];
  node.forEachChild((child) => void names.push(...typeNamesIn(child)));
  return names;
}

function enumsOf(source: ts.SourceFile): string[] {
  const rows = source.statements.flatMap((statement) =>
    linksOf(statement)
      .filter(({ from }) => join(dirname(source.fileName), from).startsWith(ETCD_TYPES))
      .map(({ name }) => [code(name), inline(commentOf(statement, name))]),
  );
  return rows.length > 0 ? ["### Enums of etcd's messages", table(['name', 'meaning'], rows)] : [];
}

function describe(first: Declaration, overloads: readonly Declaration[]): string {
  const name = first.name?.getText() ?? '';
  if (ts.isFunctionDeclaration(first) || ts.isVariableDeclaration(first)) return callText(name, overloads);
  const comment = inline(commentOf(first, name));
  if (ts.isTypeAliasDeclaration(first)) return `${comment}\n\n${fenced('ts', tidy(first.getText()))}`;
  const bases = (first.heritageClauses ?? []).flatMap(({ types }) => types.map((type) => code(type.getText())));
  const members = [...first.members].filter(
    (member) => !ts.isConstructorDeclaration(member) && !isOverride(member) && !isHiddenField(member),
  );
  const calls = members.filter((member) => !isProperty(member));
  return [
    bases.length > 0 ? `${comment} It extends ${bases.join(' and ')}.` : comment,
    ...propertyTable(name, members),
    ...[...new Set(calls.map(nameOf))].map((method) => {
      const signatures = calls.filter((member) => nameOf(member) === method);
      return method === ''
        ? callText(name, signatures, false)
        : `#### ${name}.${method}\n\n${callText(`${name}.${method}`, signatures)}`;
    }),
  ].join('\n\n');
}

const nameOf = (node: ts.Node): string => ts.getNameOfDeclaration(node as ts.Declaration)?.getText() ?? '';
const isProperty = (member: Member): member is ts.PropertySignatureDeclaration | ts.PropertyDeclaration =>
  ts.isPropertySignatureDeclaration(member) || ts.isPropertyDeclaration(member);
const isHiddenField = (member: Member): boolean => isProperty(member) && hasTag(member, 'hidden');
const isOverride = (member: Member): boolean => member.getText().startsWith('override ');

function propertyTable(owner: string, members: readonly Member[]): string[] {
  if (owner === 'Rpc') return [table(['service', 'methods'], members.filter(isProperty).map(serviceRow))];
  const rows = propertyRows(owner, '', members);
  if (rows.length === 0) return [];
  if (owner.endsWith('Options')) return [table(['option', 'type', 'default', 'meaning'], rows)];
  return [
    table(
      ['property', 'type', 'meaning'],
      rows.map(([name = '', type = '', , meaning = '']) => [name, type, meaning]),
    ),
  ];
}

function serviceRow(service: ts.PropertySignatureDeclaration | ts.PropertyDeclaration): string[] {
  const methods = service.type && ts.isTypeLiteralNode(service.type) ? [...service.type.members] : [];
  return [code(nameOf(service)), methods.map((method) => code(nameOf(method))).join(', ')];
}

/** The fields of a nested object follow the object's own row, if any of them has a comment. */
function propertyRows(owner: string, path: string, members: readonly Member[]): string[][] {
  return members.filter(isProperty).flatMap((property) => {
    const name = path + nameOf(property);
    const literal = nestedLiteral(property.type);
    const nested = literal?.members.some((member) => docOf(member)) ? literal : undefined;
    const written = property.type?.getText() ?? '';
    const type = oneLine(nested ? written.replace(nested.getText(), 'object') : written);
    const comment = commentOf(property, `${owner}.${name}`).replaceAll('\n', ' ');
    const isOptional = property.postfixToken !== undefined;
    const shown = isOptional ? type.replace(/ \| undefined$/, '').replace(/^\((\(.*)\)$/, '$1') : type;
    const isOption = owner.endsWith('Options');
    const [sentence = '', stated] =
      (isOption && / ?(?:Default: |By default,? )(.*?)\.(?= [A-Z]|$)/.exec(comment)) || [];
    const fallback = !isOptional ? 'required' : shown === 'boolean' ? code('false') : 'none';
    const meaning = comment.replace(sentence, '').trim();
    if (meaning === '') throw new Error(`${owner}.${name} needs a sentence beside its default`);
    const row = [
      code(isOptional && !isOption ? `${name}?` : name),
      code(shown),
      inline(stated ?? fallback),
      keepLinks(inline(meaning)),
    ];
    return [
      row,
      ...(nested ? propertyRows(owner, `${name}${written.endsWith('[]') ? '[]' : ''}.`, nested.members) : []),
    ];
  });
}

/** `inline` escapes every bracket, but a comment may link to another page. */
const keepLinks = (text: string): string => text.replaceAll(/\\(?=\[[^\]]+\]\()/g, '');

function nestedLiteral(type: ts.Node | undefined): ts.TypeLiteralNode | undefined {
  if (type === undefined || ts.isFunctionTypeNode(type)) return undefined;
  return ts.isTypeLiteralNode(type) ? type : type.forEachChild(nestedLiteral);
}

/** Describes a function or method. Overloads that exist only for the type checker are marked `@hidden`. */
function callText(name: string, all: readonly (Declaration | Member)[], needsComment = true): string {
  const overloads = all.filter((each) => !(all.length > 1 && 'body' in each && each.body) && !hasTag(each, 'hidden'));
  const [first] = overloads;
  if (first === undefined) throw new Error(`${name} has only hidden signatures`);
  const tags = overloads.flatMap((each) => docOf(each)?.tags ?? []);
  const comments = overloads.flatMap((each) =>
    each === first && needsComment ? commentOf(each, name) : (textOf(docOf(each)) ?? []),
  );
  return [
    fenced('ts', overloads.map(signatureOf).join('\n')),
    ...[...new Set(comments)].map(inline),
    ...tags.flatMap(tagText),
  ].join('\n\n');
}

function tagText(tag: ts.JSDocTag): string[] {
  const text = textOf(tag) ?? '';
  const sentence = (start: string): string[] => [`${start} ${inline(text.replaceAll('\n', ' ').replace(/\.?$/, '.'))}`];
  if (ts.isJSDocParameterTag(tag)) return sentence(`${code(tag.name.getText())}:`);
  if (tag.tagName.text === 'example') return [fenced('js', text)];
  return tag.tagName.text === 'throws' ? sentence('Throws') : tag.tagName.text === 'returns' ? sentence('Returns') : [];
}

function signatureOf(node: Declaration | Member): string {
  const call = ts.isVariableDeclaration(node) ? node.initializer : node;
  if (call === undefined || !ts.isFunctionLike(call))
    return `${nameOf(node)}: ${'type' in node ? node.type?.getText() : ''}`;
  const generics = call.typeParameters?.map((each) => each.getText()).join(', ');
  const parameters = call.parameters.map((each) => {
    const name = ts.isIdentifier(each.name) ? each.name.text : 'options';
    const isOptional = each.questionToken !== undefined || each.initializer !== undefined;
    return `${each.dotDotDotToken ? '...' : ''}${name}${isOptional ? '?' : ''}: ${each.type?.getText()}`;
  });
  return oneLine(
    `${nameOf(node)}${generics ? `<${generics}>` : ''}(${parameters.join(', ')}): ${call.type?.getText()}`,
  );
}

const docOf = (node: ts.Node): ts.JSDoc | undefined => ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc);
const textOf = (doc: ts.JSDoc | ts.JSDocTag | undefined): string | undefined => ts.getTextOfJSDocComment(doc?.comment);
const hasTag = (node: ts.Node, name: string): boolean =>
  docOf(node)?.tags?.some(({ tagName }) => tagName.text === name) === true;

function commentOf(node: ts.Node, name: string): string {
  const text = textOf(docOf(node));
  if (!text) throw new Error(`${name} is in the library's reference, and needs a comment`);
  return text;
}

/** `readonly` tells a reader of the reference nothing. */
const tidy = (text: string): string => text.replace(/^export /, '').replaceAll(/\breadonly /g, '');

const oneLine = (text: string): string =>
  tidy(text)
    .replaceAll(/\s+/g, ' ')
    .replace(/^\| /, '')
    .replaceAll(/;(?= })/g, '')
    .replaceAll(/(?<=\w\?: [^;{}()]*?) \| undefined(?=;| })/g, '');
