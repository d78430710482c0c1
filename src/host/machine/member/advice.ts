/** Builds the advice on how to change an etcd setting, depending on which file or tool defines the member. */
import { shellWord } from '../../../base/index.ts';
import { type Distribution, recordOf } from '../../../ecosystem/distributions/index.ts';
import type { DefinitionAdvice } from '../../../ecosystem/upgrade/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { type MemberSetting, newSetting, settingOf } from '../facts/index.ts';

type Definition = Pick<MemberDefinition, 'kind' | 'source' | 'settings' | 'configFile' | 'placeOf'>;

/**
 * A value can come from another member, such as its name in `--initial-cluster`, so it is quoted if it has special
 * characters. The quotes stand where a shell, a unit, an environment file and YAML all accept them.
 */
const spelled = (kind: MemberSetting['kind'], name: string, value: string): string =>
  kind === 'flag' ? shellWord(`${name}=${value}`) : `${name}${kind === 'key' ? ': ' : '='}${shellWord(value)}`;

type Nested = ReturnType<typeof newSetting> & { readonly section: string };

/** etcd ignores a line such as `client-transport-security.cert-file: FILE`, so the section belongs to a key's place. */
function nested({ kind, name, file }: ReturnType<typeof newSetting>): Nested {
  const at = kind === 'key' ? name.indexOf('.') : -1;
  return { kind, file, name: name.slice(at + 1), section: name.slice(0, Math.max(at, 0)) };
}

/** @param definition the settings for the member's next start, or the settings of its process if those are unknown */
export function adviceFor(distribution: Distribution | undefined, definition: Definition): DefinitionAdvice {
  const { title, settings } = distribution === undefined ? {} : recordOf(distribution);
  const generator = settings?.isOnlyManifest && ['unit', 'container'].includes(definition.kind) ? undefined : settings;
  const undoesEdits = generator?.regenerated === 'at-each-start';
  const originOf = (kind: MemberSetting['kind']) => (kind === 'variable' && generator?.variables) || generator?.flags;

  function writtenAs(flag: string, value: string | undefined): string {
    const { kind, name } = nested(settingOf(definition, flag) ?? newSetting(definition, flag));
    if (value === undefined) return generator?.spell ? flag : name;
    return generator?.spell?.(flag, shellWord(value)) ?? spelled(kind, name, value);
  }

  function edit(flag: string, value: string | undefined): Nested & { text: string } {
    const present = settingOf(definition, flag);
    const setting = nested(present ?? newSetting(definition, flag));
    const [shown, written] = [writtenAs(flag, undefined), writtenAs(flag, value)];
    if (value === undefined) return { ...setting, text: `remove ${shown}` };
    return { ...setting, text: present === undefined ? `add ${written}` : `change ${shown} to ${written}` };
  }

  function placed({ text, file, section }: Nested & { text: string }): string {
    if (definition.kind === 'process' && file === definition.source)
      return `${text} ${generator?.isOnlyManifest ? "in etcd's manifest" : 'where etcd is started'}`;
    return `${text} in ${section && `the section ${section} of `}${definition.placeOf?.(file) ?? file}`;
  }

  function throughGenerator(flag: string, value: string | undefined): string {
    const { text, kind } = edit(flag, value);
    return generator?.fixedFlags?.test(flag)
      ? `have ${title} ${text} (it sets this itself, and ${originOf(kind)} cannot change it)`
      : `${text} through ${originOf(kind)}`;
  }

  return {
    setFlag(flag, value) {
      const change = edit(flag, value);
      if (generator === undefined) return placed(change);
      if (undoesEdits) return throughGenerator(flag, value);
      return `${placed(change)}, and also in ${originOf(change.kind)}, because ${title} regenerates the member's settings`;
    },
    setFlagOnce: (flag, value) => (undoesEdits ? throughGenerator(flag, value) : placed(edit(flag, value))),
    locate(flag, value) {
      if (undoesEdits && generator?.fixedFlags?.test(flag)) return undefined;
      const change = edit(flag, value);
      const place = undoesEdits ? `through ${originOf(change.kind)}` : placed({ ...change, text: '' }).trimStart();
      return { written: writtenAs(flag, value), place };
    },
    origin: (kind) =>
      generator &&
      `${title} regenerates the member's settings, so also change ${originOf(kind)} if it has this setting`,
    release() {
      if (generator === undefined) return undefined;
      if (generator.release === undefined) return `etcd's version is determined by the version of ${title}`;
      const manifest = generator.isOnlyManifest ? "the image in etcd's manifest, and also " : '';
      return `set ${manifest}${generator.release}`;
    },
  };
}
