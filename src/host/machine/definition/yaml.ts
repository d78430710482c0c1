import { FAILSAFE_SCHEMA, loadAll, Type, YAMLException } from 'js-yaml';
import { TextError } from '../../../base/index.ts';
import { checkExpansion, exceededYamlLimit, yamlLimits } from '../../../base/input/yaml-limits.ts';
import { type Mapping, mappingOf } from './mapping.ts';

/** Every scalar stays text, so that numbers keep their digits. */
const schema = FAILSAFE_SCHEMA.extend({
  implicit: [
    new Type('tag:yaml.org,2002:null', {
      kind: 'scalar',
      resolve: (text: string | null) => text === null || /^(~|null|Null|NULL)$/.test(text),
      construct: () => null,
    }),
    new Type('tag:yaml.org,2002:merge', { kind: 'scalar', resolve: (text: string | null) => text === '<<' }),
  ],
});

/** Returns the first document of a YAML or JSON text; an empty mapping if it is something else. */
export function parseMapping(text: string, file: string): Mapping {
  try {
    // As in Go, the last of several duplicate keys wins.
    const document = loadAll(text, null, { ...yamlLimits, schema, json: true }).find((each) => each !== null);
    checkExpansion(document, file);
    return mappingOf(document);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    // The parser's message quotes the text, which may hold a password.
    const problem = exceededYamlLimit(error.reason) ?? 'invalid YAML';
    throw new TextError(`read ${file}: ${problem} in line ${error.mark.line + 1}`);
  }
}
