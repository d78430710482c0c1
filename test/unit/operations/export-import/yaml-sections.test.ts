import { describe, expect, it, vi } from 'vitest';
import {
  parseSections,
  SECTION_CHARACTERS,
  SectionSizeError,
} from '../../../../src/operations/export-import/mapping/yaml-sections.ts';
import { pairsOf } from './importing.ts';

describe('a large YAML file', () => {
  /** One line, after which the next key at the left margin begins a new section. */
  const long = `long: ${'x'.repeat(SECTION_CHARACTERS)}`;

  it.each([
    [`# keys\n---\n${long}\nk: 1\n---\n`, '1'],
    [`a: &a 1\n${long}\nk: *a`, '1'],
    [`${long}\na: &a {b: 1}\nc${long}\nk:\n  <<: *a`, '{"b":1}'],
    [`${long}\n&a a: 1\nc${long}\nk: *a`, 'a'],
    [`a:\n- ${long}\n- &a\n- ${long}\n- b\nk: [*a]`, '[null]'],
    [`a: &a 1\n${long}\nb: &a 2\nc${long}\nk: *a`, '2'],
    [`k: 1\n${long}\nb: 2\n<<: {k: 3}`, '1'],
    [`k: { ${long},\nb: 2}\nc: 3`, `{"long":"${long.slice(6)}","b":2}`],
  ])('import reads a large YAML file as one document (%#)', async (file, value) => {
    expect(new Map(await pairsOf(file)).get('k')).toBe(value);
  });

  it.each([
    [`a: 1\r\n${long}\r\nb: 1\r\nc: {d}\r\n`, 'line 4: a key has no value'],
    [`${long}\nb: 1\nc: d: e\n`, 'line 3: bad indentation'],
    [`a: 1\n${long}\na: 2`, 'the key "a" appears twice'],
    [`${long}\n---\nb: 1`, 'line 3: a second document begins'],
    [`  ${long}\nb: 1`, 'line 2: '],
    [`{\n${long}}\nb: 1`, 'line 3: '],
  ])('import refuses a large YAML file as it refuses a small file (%#)', async (file, cause) => {
    await expect(pairsOf(file)).rejects.toThrow(cause);
  });

  it.each(['k:\n- ', 'a: 1\nk: # all\n\n  - '])('a long list is parsed in small sections: %j', (start) => {
    const item = `${'x'.repeat(1000)}${start.slice(start.lastIndexOf('\n'))}`;
    const lengths = Array.from(
      parseSections(
        `${start}${item.repeat(500)}x\nb: 2`,
        ({ length }) => length,
        () => false,
      ),
      ({ parsed }) => parsed,
    );
    expect(Math.max(...lengths)).toBeLessThan(SECTION_CHARACTERS + 2000);
  });

  it('values that only look like aliases and merge keys leave a file in small sections', () => {
    const file = `cron: "0 * * * *"\n${long}\nscript: |\n  cat <<EOF && rm *\nb${long}\nk: 1`;
    const sections = [
      ...parseSections(
        file,
        ({ length }) => length,
        () => false,
      ),
    ];
    expect(Math.max(...sections.map(({ parsed }) => parsed))).toBeLessThan(SECTION_CHARACTERS + 100);
  });

  // Each @ is so long that the next item of its list begins a new section.
  it.each([
    'a: 1\nk:\n- @\n- b: 1\n  c: [2]\n- @\n-\n- @\n- - 3\n7: 4\n1: 5',
    '# keys\n---\n"k":\r\n  - @\r\n  - @\r\n  -\r\n  - 1\r\n---\r\n',
    'k:\n- |+\n  @\n  - text\n\n- @\n  - more\n- b',
    'k:\n- "@\n- b"\n- @\n- c',
    'k:\n- [@,\nb]\n- @\n- c\nd:\n- @\n- e',
    'k:\n- a\n$other:\n- @\n- b',
    'k:\n- "a\nb:\n- c"\n- @\n- d',
    'k: | # a:\n  - @\n  - b',
    'k:\n  a\n  - @\n  - b',
    'k:\n  - @\n  - @\n  - b\n - c',
    'k:\n- @\n- @\n- {b}',
    'k:\n- @\n- b\nk:\n- @\n- c',
    'k:\n- @\n- b\n---\n- @\n- c',
  ])('a list that is cut gives the keys or the error of the whole list: %j', async (pattern) => {
    const file = pattern.replaceAll('@', 'x'.repeat(SECTION_CHARACTERS));
    const outcome = (text: string, flatten: boolean) =>
      pairsOf(text, { flatten, fileName: 'a.yaml' }).catch((error: Error) =>
        error.message.replace(/.*(?:twice|duplicated).*/, 'twice'),
      );
    // A file with << in a line at the left margin is never cut.
    for (const flatten of [false, true])
      expect(await outcome(`# --\n${file}`, flatten)).toEqual(await outcome(`# <<\n${file}`, flatten));
  });

  it('a section with too many values is not parsed again with more text', () => {
    const parse = vi.fn<() => never>(() => {
      throw new SectionSizeError(1, 'too many values');
    });
    expect(() => [...parseSections(`${long}\nb: 1`, parse, () => false)]).toThrow('too many values');
    expect(parse).toHaveBeenCalledOnce();
  });
});
