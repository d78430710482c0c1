import { describe, expect, it } from 'vitest';
import {
  type DecodedValue,
  differOnlyInBookkeeping,
  managerOfWrite,
} from '../../../../src/ecosystem/kubernetes/index.ts';

const entry = (manager: string, second: number, fieldsV1: object = {}, more = {}) => ({
  manager,
  operation: 'Update',
  time: `2026-01-01T00:00:0${second}Z`,
  fieldsV1,
  ...more,
});

const object = (spec: object, managedFields: object[], metadata = {}): DecodedValue => ({
  type: 'kubernetes',
  value: JSON.parse(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { managedFields, ...metadata }, spec })),
});

const owns = (fields: object) => ({ 'f:spec': fields });
const [SIZE, COLOUR] = [owns({ 'f:size': {} }), owns({ 'f:colour': {} })];
const imageOf = (name: string) => owns({ 'f:containers': { [`k:{"name":"${name}"}`]: { '.': {}, 'f:image': {} } } });
const containers = (app: string, proxy: string) => ({
  containers: [
    { name: 'app', image: app },
    { name: 'proxy', image: proxy },
  ],
});

describe('managerOfWrite', () => {
  it.each([
    ['a new object names its only manager', 'created' as const, object({}, [entry('a', 1)]), 'a'],
    [
      'a new object with copied entries names nobody',
      'created' as const,
      object({}, [entry('a', 1), entry('b', 2)]),
      undefined,
    ],
    ['an object without managedFields names nobody', 'created' as const, object({}, []), undefined],
    ['a write after a compacted version names nobody', undefined, object({}, [entry('a', 1)]), undefined],
    [
      'the manager whose time has changed is the writer, even if another clock is ahead',
      object({ size: 1 }, [entry('a', 1), entry('b', 5)]),
      object({ size: 1 }, [entry('a', 2), entry('b', 5)]),
      'a',
    ],
    [
      'a repeated write through scale, whose entry has no time, names the owner of the changed field',
      object({ size: 1 }, [entry('a', 5, COLOUR), entry('hpa', 0, SIZE, { subresource: 'scale', time: undefined })]),
      object({ size: 2 }, [entry('a', 5, COLOUR), entry('hpa', 0, SIZE, { subresource: 'scale', time: undefined })]),
      'hpa',
    ],
    [
      "a manager's first write to a subresource names that manager",
      object({}, [entry('a', 1), entry('b', 1)]),
      object({}, [entry('a', 1), entry('a', 1, {}, { subresource: 'status' }), entry('b', 1)]),
      'a',
    ],
    [
      'the placeholder that a first apply adds is not the writer',
      object({}, []),
      object({}, [entry('a', 1, {}, { operation: 'Apply' }), entry('before-first-apply', 1)]),
      'a',
    ],
    [
      'within one second, the owner of the changed field is the writer',
      object({ size: 1, colour: 'red' }, [entry('a', 1, SIZE), entry('b', 1, COLOUR)]),
      object({ size: 2, colour: 'red' }, [entry('a', 1, SIZE), entry('b', 1, COLOUR)]),
      'a',
    ],
    [
      'within one second, the owner of the changed item of a list is the writer',
      object(containers('1', '1'), [entry('a', 1, imageOf('app')), entry('b', 1, imageOf('proxy'))]),
      object(containers('1', '2'), [entry('a', 1, imageOf('app')), entry('b', 1, imageOf('proxy'))]),
      'b',
    ],
    [
      'within one second, the owner of the new item of a set is the writer',
      object({ tags: ['x'] }, [entry('a', 1, owns({ 'f:tags': { 'v:"x"': {} } })), entry('b', 1, COLOUR)]),
      object({ tags: ['x', 'y'] }, [
        entry('a', 1, owns({ 'f:tags': { 'v:"x"': {} } })),
        entry('b', 1, owns({ 'f:tags': { 'v:"y"': {} } })),
      ]),
      'b',
    ],
    [
      'a change of a field that nobody owns, as when a Pod is bound, names nobody',
      object({ size: 1 }, [entry('a', 1, SIZE)]),
      object({ size: 1, nodeName: 'n1' }, [entry('a', 1, SIZE)]),
      undefined,
    ],
    [
      'the owner of an empty object is not the writer of a field in that object',
      object({ limits: {} }, [entry('a', 1, owns({ 'f:limits': {} }))]),
      object({ limits: { cpu: 1 } }, [entry('a', 1, owns({ 'f:limits': {} }))]),
      undefined,
    ],
    [
      'the owner of a removed field is not the writer',
      object({ size: 1, colour: 'red' }, [entry('a', 1, owns({ 'f:size': {}, 'f:colour': {} }))]),
      object({ size: 1 }, [entry('a', 1, SIZE)]),
      undefined,
    ],
    [
      'the owner of a changed field is not the writer if its time is older than the time of another manager',
      object({ size: 1 }, [entry('a', 1, SIZE), entry('b', 2, COLOUR)]),
      object({ size: 2 }, [entry('a', 1, SIZE), entry('b', 2, COLOUR)]),
      undefined,
    ],
  ])('%s', (_title, before, after, manager) => {
    expect(managerOfWrite(before, after)).toBe(manager);
  });
});

describe('differOnlyInBookkeeping', () => {
  const before = object({ size: 1 }, [entry('a', 1)], { resourceVersion: '5' });

  it('ignores managedFields and resourceVersion, but no other field', () => {
    expect(differOnlyInBookkeeping(before, object({ size: 1 }, [entry('b', 2)]))).toBe(true);
    expect(differOnlyInBookkeeping(before, object({ size: 2 }, [entry('a', 1)]))).toBe(false);
    expect(differOnlyInBookkeeping(before, object({ size: 1 }, [], { labels: { a: 'b' } }))).toBe(false);
  });

  it('does not call objects equal that were decoded only in part', () => {
    const partial = { ...before, notice: 'the fields spec.42 are left out' };
    expect(differOnlyInBookkeeping(partial, partial)).toBe(false);
  });
});
