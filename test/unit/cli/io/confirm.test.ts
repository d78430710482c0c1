import { describe, expect, it } from 'vitest';
import { confirm, type Question } from '../../../../src/cli/io/confirm.ts';
import { type FakeIoOptions, fakeIo } from '../../../support/fakes/fake-io.ts';

const ask = async (question: Question, options: FakeIoOptions, yes = false): Promise<object> => {
  const io = fakeIo(options);
  const outcome = await confirm(io, yes, question).then(
    () => 'goes on',
    (error: unknown) => error,
  );
  return { outcome, err: io.err(), out: io.out() };
};

const refusal = expect.objectContaining({ exitCode: 1, message: 'not confirmed: nothing was done' });

describe('confirm', () => {
  it.each(['y\n', 'yes\n', 'YES\r\n', ' y \n'])('a confirmation prompt accepts the answer %j', async (stdin) => {
    const seen = await ask({ text: 'Remove it?' }, { tty: true, stdin });
    expect(seen).toEqual({ outcome: 'goes on', err: 'Remove it? [y/N] ', out: '' });
  });

  it.each(['\n', 'n\n', 'yo\n', 'yes please\n'])(
    'a confirmation prompt cancels the command after the answer %j',
    async (stdin) => {
      expect(await ask({ text: 'Remove it?' }, { tty: true, stdin })).toMatchObject({ outcome: refusal });
    },
  );

  it('a confirmation prompt treats the end of input as no', async () => {
    expect(await ask({ text: 'Remove it?' }, { tty: true })).toMatchObject({
      outcome: refusal,
      err: 'Remove it? [y/N] \n',
    });
  });

  it.each([
    ['prod\n', 'goes on'],
    ['y\n', refusal],
    ['PROD\n', refusal],
  ])('a confirmation prompt that expects a word accepts only that word: %j', async (stdin, outcome) => {
    const seen = await ask({ text: 'This changes prod.', expected: 'prod' }, { tty: true, stdin });
    expect(seen).toEqual({ outcome, err: 'This changes prod.\nType prod to go on: ', out: '' });
  });

  it('there is no confirmation prompt with --yes, or without a terminal', async () => {
    const question = { text: 'Remove it?' };
    expect(await ask(question, { tty: true, stdin: 'n\n' }, true)).toEqual({ outcome: 'goes on', err: '', out: '' });
    expect(await ask(question, { stdin: 'n\n' })).toEqual({ outcome: 'goes on', err: '', out: '' });
    const io = fakeIo({ tty: true, stdin: 'n\n' });
    await confirm({ ...io, stdin: { ...io.stdin, isTty: false } }, false, question);
    await confirm({ ...io, stderr: { ...io.stderr, isTty: false } }, false, question);
    expect(io.err()).toBe('');
  });
});
