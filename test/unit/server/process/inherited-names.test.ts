import { expect, it } from 'vitest';
import { readConfigFile } from '../../../../src/server/process/flags/config-file.ts';
import { parseGates } from '../../../../src/server/process/flags/gates.ts';
import { isLogFile } from '../../../../src/server/process/log/outputs.ts';

it.each(['constructor', '__proto__', 'toString'])('the server takes %s for a word like any other', (word) => {
  const { notes } = readConfigFile(`${word}: 1\nsocket-options: {${word}: 1}`);
  expect(notes.map(({ fields }) => fields['field'])).toEqual([word, `socket-options.${word}`]);
  expect(() => parseGates(`${word}=true`)).toThrow(word);
  expect(isLogFile(word)).toBe(true);
});
