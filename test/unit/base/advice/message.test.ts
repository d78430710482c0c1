import { expect, it } from 'vitest';
import { adviceText, messageText } from '../../../../src/base/advice/render.ts';
import { advice, cause, etcdctl, explained, hint, reworded, warning } from '../../../../src/base/index.ts';
import { exampleText } from '../../../../src/cli/io/adviser.ts';

const connection = { flags: { context: 'staging' } };
const remedy = hint`to see the cause: ${etcdctl`doctor`}`;

it('a message is printed with the prefix of its kind, its indented details, and the connection of its commands', () => {
  const message = explained(warning`no leader`, [cause`m2 is down`, explained('two votes are needed', [remedy])]);
  expect(messageText(message, { connection }).split('\n')).toEqual([
    'Warning: no leader',
    '  cause: m2 is down',
    '  two votes are needed',
    '    hint: to see the cause: etcdctl doctor --context=staging',
  ]);
});

it('rewording a message keeps its kind, and reaches its details', () => {
  const message = reworded(explained(warning`a`, [hint`b`]), (text) => advice`${text}!`);
  expect(messageText(message, {})).toBe('Warning: a!\n  hint: b!');
});

// The type checker judges these lines: each directive fails if its line is accepted.
it('the types refuse to turn a hint into text without its connection', () => {
  const refused = [
    // @ts-expect-error -- the connection is missing
    () => messageText(remedy),
    // @ts-expect-error -- the connection is missing
    () => adviceText(remedy.text),
    // @ts-expect-error -- only the examples of help have no connection
    () => exampleText(remedy),
    // @ts-expect-error -- a message cannot become a part of a sentence
    () => advice`first ${remedy}`,
  ];
  expect(refused[0]).toThrow(TypeError);
});
