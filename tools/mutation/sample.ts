import { createHash } from 'node:crypto';
import * as ts from 'typescript/ast';
import { parseSource } from '../syntax.ts';

interface SampleOptions {
  readonly seed: number;
  /** The probability with which each declaration is chosen. */
  readonly share: number;
}

/**
 * Chooses declarations of a file, and returns their places in the form of Stryker's option `mutate`.
 *
 * Stryker makes all mutants that lie inside such a place. So the sample consists of whole functions, variables and class
 * members, which gives a mutant of a long block the same chance as a mutant of an operator.
 */
export function sampleOf(path: string, text: string, { seed, share }: SampleOptions): string[] {
  const file = parseSource(path, text);
  const placeOf = (position: number): string => {
    const { line, character } = file.getLineAndCharacterOfPosition(position);
    return `${line + 1}:${character}`;
  };
  // The choice depends only on the declaration's first line, so that an edit elsewhere does not change the sample.
  const isChosen = (node: ts.Node): boolean => {
    const digest = createHash('sha256')
      .update(`${seed} ${path} ${node.getText().split('\n', 1)[0]}`)
      .digest();
    return digest.readUInt32BE() / 2 ** 32 < share;
  };
  return file.statements
    .flatMap((statement): readonly ts.Node[] => (ts.isClassDeclaration(statement) ? statement.members : [statement]))
    .filter((node) => hasCode(node) && isChosen(node))
    .map((node) => `${path}:${placeOf(node.getStart())}-${placeOf(node.getEnd())}`);
}

const hasCode = (node: ts.Node): boolean =>
  ![ts.isImportDeclaration, ts.isExportDeclaration, ts.isInterfaceDeclaration, ts.isTypeAliasDeclaration].some((is) =>
    is(node),
  );
