import { expect, it } from 'vitest';
import { advice, bare, etcdctl, inline } from '../../../../src/base/index.ts';
import { wrapAdvice, wrapWords } from '../../../../src/cli/printers/wrap-advice.ts';
import { printedArguments } from '../../../support/printed-commands.ts';
import { spansOf } from '../../../support/advice.ts';

it('wrapWords keeps a URL whole even if it is longer than the line', () => {
  expect(wrapWords('see https://10.0.0.1:2379/metrics for more', 12)).toEqual([
    'see',
    'https://10.0.0.1:2379/metrics',
    'for more',
  ]);
});

it('wrapAdvice does not change advice that fits on one line', () => {
  expect(wrapAdvice(spansOf(advice`run: ${etcdctl`defrag`}`), 40)).toEqual(['run: etcdctl defrag']);
});

it('wrapAdvice does not break a line inside a command in backticks', () => {
  const steps = advice`first run ${inline(etcdctl`compaction --latest`)}, and then: ${etcdctl`defrag`}`;
  expect(wrapAdvice(spansOf(steps), 24)).toEqual([
    'first run',
    '`etcdctl compaction --latest`,',
    'and then:',
    'etcdctl defrag',
  ]);
});

it('a command that wrapAdvice splits over several lines gives the shell the same arguments', () => {
  const command = `etcdctl del '/a key: with spaces' --prefix --endpoints=10.0.0.1:2379 $'it\\'s a\\ttab'`;
  const [prose, ...lines] = wrapAdvice(spansOf(advice`delete them: ${bare(command)}`), 24);
  expect(prose).toBe('delete them:');
  expect(lines.length).toBeGreaterThan(2);
  expect(printedArguments(lines.map((line) => `      ${line}`).join('\n'))).toEqual(printedArguments(command));
});
