import { describe, expect, it } from 'vitest';
import { ClientError, explanationLines } from '../../../src/client/index.ts';
import { textOf } from '../../support/advice.ts';

describe('ClientError', () => {
  const explanations = [
    { endpoint: 'a:1', cause: 'connection refused', hint: 'start it' },
    { endpoint: 'b:1', cause: 'no route', hint: 'start it' },
    { cause: 'something of no endpoint' },
  ];

  it('a ClientError prints one line per cause and then its hints, without duplicates', () => {
    expect(new ClientError('rpc', 'x', { explanations }).details.map(textOf)).toEqual([
      'a:1: connection refused',
      'b:1: no route',
      'something of no endpoint',
      'hint: start it',
    ]);
  });

  it('identical explanations are printed only once', () => {
    expect(explanationLines([{ cause: 'same' }, { cause: 'same' }])).toEqual(['same']);
  });

  it('a wrapped ClientError keeps its code and explanations', () => {
    const inner = new ClientError('rpc', 'inner', { code: 5, explanations });
    const outer = inner.wrap('outer (inner)', 'construction');
    expect(outer).toMatchObject({
      kind: 'construction',
      message: 'outer (inner)',
      code: 5,
      explanations,
      cause: inner,
    });
    expect(new ClientError('config', 'inner').wrap('outer')).toMatchObject({ kind: 'config', code: undefined });
  });
});
