import { loadAll, YAMLException } from 'js-yaml';
import { inputLimits } from '../../../base/index.ts';
import { checkExpansion, exceededYamlLimit, yamlLimits } from '../../../base/input/yaml-limits.ts';
import { duplicateKey, END, MappingError, type Part, type Warn } from './parts.ts';
import { YamlChecks } from './yaml-checks.ts';
import { parseSections } from './yaml-sections.ts';
import { isCollection, isMap, Literal, schema, textOf } from './yaml-tree.ts';

/**
 * Reads a YAML mapping. Empty documents, as after a final `---`, are ignored.
 * @throws MappingError, InputLimitError
 */
export function* yamlParts(text: string, onWarning: Warn): Generator<Part, undefined> {
  const parse = (section: string, firstLine: number) => {
    const checks = new YamlChecks(section, firstLine, onWarning);
    return { checks, root: documentsOf(section, firstLine, checks).find(isMap) };
  };
  const sections = parseSections(text, parse, ({ checks }) => checks.hasAnchors);
  const names = new Set<string>();
  yield { kind: 'map', name: undefined };
  for (const { parsed, beginsInList, endsInList } of sections) {
    const { checks, root } = parsed;
    if (root === undefined) throw new MappingError(undefined, 'it has only comments');
    if (checks.hasAliases) checkExpansion(root, undefined, inputLimits.mapping.maxBytes);
    for (const [at, name] of checks.namesOf(root).entries()) {
      const isResumed = beginsInList && at === 0;
      if (names.has(name) && !isResumed) throw duplicateKey(undefined, name);
      names.add(name);
      const node = root[name];
      if (!Array.isArray(node)) {
        yield* partsOf(name, node, checks);
        continue;
      }
      if (!isResumed) yield { kind: 'list', name };
      for (const item of node) yield* partsOf(undefined, item, checks);
      if (!endsInList) yield END;
    }
  }
  yield END;
}

function documentsOf(text: string, firstLine: number, checks: YamlChecks): unknown[] {
  try {
    return loadAll(text, undefined, { ...yamlLimits, schema, listener: checks.follow });
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    // The message of js-yaml quotes the file, and so does its reason for a password that begins with ! or *.
    const { reason, mark } = error;
    const limit = exceededYamlLimit(reason);
    if (limit !== undefined) throw new MappingError(firstLine + mark.line, limit, 'split or simplify the file');
    const sign = /\btag\b/.test(reason) ? '!' : /\balias\b/.test(reason) ? '*' : undefined;
    if (sign === undefined) throw new MappingError(firstLine + mark.line, reason);
    const problem = `YAML reads a word that begins with "${sign}" as ${sign === '!' ? 'a tag' : 'an alias'}, and this one is unknown or misplaced`;
    throw new MappingError(firstLine + mark.line, problem, 'if that is meant as text, put it in quotes');
  }
}

function* partsOf(name: string | undefined, node: unknown, checks: YamlChecks): Generator<Part, undefined, undefined> {
  if (!isCollection(node)) return yield { kind: 'scalar', name, text: textOf(node), json: jsonOf(node) };
  yield { kind: Array.isArray(node) ? 'list' : 'map', name };
  if (Array.isArray(node)) for (const item of node) yield* partsOf(undefined, item, checks);
  else for (const key of checks.namesOf(node)) yield* partsOf(key, node[key], checks);
  return yield END;
}

const jsonOf = (scalar: unknown): string | undefined =>
  scalar === null ? 'null' : scalar instanceof Literal ? scalar.json : undefined;
