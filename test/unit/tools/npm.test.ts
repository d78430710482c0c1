import { expect, it } from 'vitest';
import { packedName } from '../../../tools/npm.ts';

it.each([
  [11, '[{"name": "a", "filename": "a-1.0.0.tgz"}]'],
  [12, '{"a": {"name": "a", "filename": "a-1.0.0.tgz"}}'],
])("the archive's name is read from the output of npm %d", (_, output) => {
  expect(packedName(output)).toBe('a-1.0.0.tgz');
});

it('an output of npm pack without an archive is refused', () => {
  expect(() => packedName('[]')).toThrow('npm pack has named no archive');
});
