/** Ensures that every check and code of `doctor` is documented in the manual. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { checkNames } from '../../../../src/operations/doctor/index.ts';
import { doctorFiles } from '../../../../tools/generate/doctor-codes.ts';

it("every check of doctor has a row in the manual's table of checks", () => {
  const rows = [...readFileSync('docs/reference/doctor-checks.md', 'utf8').matchAll(/^\| \[?(\w+)/gm)].map(
    ([, name]) => name,
  );
  expect(checkNames.filter((name) => !rows.includes(name))).toEqual([]);
});

it.each(doctorFiles())('%s is generated from the current catalogue of causes', (path, text) => {
  expect(readFileSync(path, 'utf8'), 'run `npm run generate:reference`').toBe(text);
});
