// Writes the library's type declarations, for its entry points and every file that they import.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import * as ts from 'typescript/ast';
import { root } from '../project.ts';
import { compiler, descendantsOf, parseSource } from '../syntax.ts';

/** @param outdir the output directory, which gets the same layout as src/ */
export function writeDeclarations(entryPoints: readonly string[], outdir: string): void {
  // The loop also visits the paths that are added while it runs.
  const paths = new Set(entryPoints);
  for (const path of paths) {
    const text = mapRelativeImports(declarationsOf(path), (specifier) => {
      paths.add(resolve(dirname(path), specifier));
      return withExtension(specifier, '.cjs');
    });
    const out = join(outdir, withExtension(relative(`${root}src`, path), '.d.cts'));
    mkdirSync(dirname(out), { recursive: true });
    writeFileSync(out, text);
  }
}

const withExtension = (path: string, extension: string): string => path.slice(0, -'.ts'.length) + extension;

/** Needs only the file itself, because every export has an explicit type. */
function declarationsOf(path: string): ts.SourceFile {
  const { outputText, diagnostics } = compiler().transpileDeclaration(readFileSync(path, 'utf8'), {
    fileName: path,
    reportDiagnostics: true,
    compilerOptions: { isolatedDeclarations: true, declaration: true },
  });
  const [problem] = diagnostics ?? [];
  if (problem) throw new Error(`${path}: ${problem.text}`);
  return parseSource(withExtension(path, '.d.ts'), outputText);
}

function mapRelativeImports(file: ts.SourceFile, map: (specifier: string) => string): string {
  return descendantsOf(file)
    .filter(isModuleSpecifier)
    .filter(({ text }) => text.startsWith('.'))
    .reduceRight(
      (text, node) => `${text.slice(0, node.getStart())}'${map(node.text)}'${text.slice(node.end)}`,
      file.text,
    );
}

const isModuleSpecifier = (node: ts.Node): node is ts.StringLiteral =>
  ts.isStringLiteral(node) &&
  (ts.isImportDeclaration(node.parent) ||
    ts.isExportDeclaration(node.parent) ||
    ts.isImportTypeNode(node.parent.parent));
