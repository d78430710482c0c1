import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkTxn, txnHasPut, txnIsReadonly, txnIsSerializable } from '../../../../src/server/mvcc/index.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import type { RequestOp, TxnRequest } from '../../../../src/protocol/wire/index.ts';
import { ALL, compare, opDel, opPut, opRange, opTxn, txn } from '../../../support/mvcc/harness.ts';

describe('limits', () => {
  const ranges = (n: number): RequestOp[] => Array.from({ length: n }, () => opRange('a'));
  /** Builds `depth` nested transactions, each with one operation. */
  const nested = (depth: number, innermost: RequestOp[]): TxnRequest =>
    depth === 0 ? txn(innermost) : txn([{ request_txn: nested(depth - 1, innermost) }]);

  it.each([
    ['operations of a branch', (n: number) => txn(ranges(n))],
    ['operations of the other', (n: number) => txn([], ranges(n))],
    [
      'compares',
      (n: number) =>
        txn(
          [],
          [],
          Array.from({ length: n }, () => compare({ key: 'a' })),
        ),
    ],
    ['those of a nested one and what it stands among', (n: number) => txn([opTxn(ranges(n - 10)), ...ranges(9)])],
    ['nested ones in each other', (n: number) => nested(n - 5, ranges(5))],
    ['and in the failure branch', (n: number) => txn([], [opTxn([], ranges(n - 1))])],
  ])('[inv 17] a transaction may have at most 128 %s', (_, request) => {
    expect(() => checkTxn(request(128))).not.toThrow();
    expect(() => checkTxn(request(129))).toThrow(etcdErrors.tooManyOps());
    expect(() => checkTxn(request(20), 19)).toThrow(etcdErrors.tooManyOps());
  });

  it.each([
    ['a compare without key', txn([], [], [compare({ key: '' })]), etcdErrors.emptyKey()],
    ['a range without key', txn([opRange('')]), etcdErrors.emptyKey()],
    ['a put without key', txn([], [opPut('')]), etcdErrors.emptyKey()],
    ['a delete without key', txn([opTxn([opDel('')])]), etcdErrors.emptyKey()],
    ['an operation that is none', txn([{}]), etcdErrors.keyNotFound()],
    ['a value beside one to keep', txn([opPut('a', 'v', { ignore_value: true })]), etcdErrors.valueProvided()],
    [
      'a lease beside one to keep',
      txn([opPut('a', '', { ignore_lease: true, lease: 1n })]),
      etcdErrors.leaseProvided(),
    ],
    ['an unknown order', txn([opRange('a', '', { sort_order: 7 as never })]), etcdErrors.invalidSortOption()],
  ])('checkTxn rejects %s', (_, request, error) => {
    expect(() => checkTxn(request)).toThrow(error);
  });
});

describe('overlaps', () => {
  const P = opPut;
  const D = opDel;
  it.each<[string, RequestOp[], boolean]>([
    ['two puts of a key', [P('a'), P('a')], false],
    ['puts of two keys', [P('a'), P('b')], true],
    ['a put and a delete', [P('a'), D('a')], false],
    ['a delete and a put', [D('a'), P('a')], false],
    ['a put within a deleted range', [D('a', 'c'), P('b')], false],
    ['a put at its end', [D('a', 'c'), P('c')], true],
    ['two deletes', [D('a'), D('a', 'c')], true],
    ['a put after two ranges that touch', [D('a', 'b'), D('b', 'd'), P('c')], false],
    ['a put between two ranges', [D('a', 'b'), D('c', 'd'), P('b')], true],
    ['a put beside a nested one', [P('a'), opTxn([P('a')])], false],
    ['a put beside a nested delete', [P('a'), opTxn([D('a')])], false],
    ['a delete beside a nested put', [D('a', 'c'), opTxn([], [P('b')])], false],
    ['the branches of one nested', [opTxn([P('a')], [P('a')])], true],
    ['one branch twice', [opTxn([P('a'), P('a')])], false],
    ['two nested', [opTxn([P('a')]), opTxn([P('a')])], false],
    ['two nested, other branches', [opTxn([P('a')], [P('b')]), opTxn([P('b')])], false],
    ['a nested delete, then a nested put', [opTxn([D('a')]), opTxn([P('a')])], false],
    ['a nested put, then a nested delete: let through, as in etcd', [opTxn([P('a')]), opTxn([D('a')])], true],
    ['deep down', [opTxn([opTxn([P('a')])]), P('a')], false],
    ['a delete from a key to the last, which etcd takes for nothing', [D('a', '\0'), P('b'), P('a')], true],
    ['and nested', [opTxn([D('a', '\0')]), P('a')], true],
    ['a range that ends where it begins', [D('a', 'a'), P('a')], true],
    ['a range that ends before it begins', [D('b', 'a'), P('a'), P('b')], true],
    ['one of those beside a range that covers the key', [D('b', 'a'), D('a', 'c'), P('b')], false],
    ['ranges read', [opRange(...ALL), P('a')], true],
  ])('[inv 17] checkTxn detects duplicate keys correctly: %s', (_, ops, isFine) => {
    for (const request of [txn(ops), txn([], ops)]) {
      if (isFine) expect(() => checkTxn(request)).not.toThrow();
      else expect(() => checkTxn(request)).toThrow(etcdErrors.duplicateKey());
    }
  });

  it('[inv 17] operations on the same nesting level conflict exactly when they share a key', async () => {
    const key = fc.constantFrom('a', 'b', 'c', 'd');
    const op = fc.oneof(
      key.map((k) => ({ op: P(k), puts: [k], deletes: [] as string[] })),
      fc.tuple(key, fc.constantFrom('', 'b', 'c', 'e')).map(([k, end]) => ({
        op: D(k, end),
        puts: [],
        deletes: ['a', 'b', 'c', 'd'].filter((each) => (end === '' ? each === k : each >= k && each < end)),
      })),
    );
    await fc.assert(
      fc.property(fc.array(op, { maxLength: 5 }), (ops) => {
        const puts = ops.flatMap((each) => each.puts);
        const deletes = new Set(ops.flatMap((each) => each.deletes));
        const isFine = new Set(puts).size === puts.length && !puts.some((each) => deletes.has(each));
        const check = (): void => checkTxn(txn(ops.map((each) => each.op)));
        if (isFine) expect(check).not.toThrow();
        else expect(check).toThrow(etcdErrors.duplicateKey());
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});

describe('kinds', () => {
  const serializable = opRange('a', '', { serializable: true });
  it.each<[string, TxnRequest, object]>([
    ['nothing', txn([]), { readonly: true, serializable: true, put: false }],
    ['ranges', txn([serializable], [opRange('a')]), { readonly: true, serializable: false, put: false }],
    ['local ranges', txn([serializable]), { readonly: true, serializable: true, put: false }],
    ['a put', txn([], [opPut('a')]), { readonly: false, serializable: false, put: true }],
    ['a delete', txn([opDel('a')]), { readonly: false, serializable: false, put: false }],
    ['a nested range', txn([opTxn([serializable])]), { readonly: false, serializable: false, put: false }],
    ['a nested put', txn([opTxn([opTxn([], [opPut('a')])])]), { readonly: false, serializable: false, put: true }],
  ])('a transaction is classified as read-only, serializable or containing a put: %s', (_, request, kind) => {
    expect({
      readonly: txnIsReadonly(request),
      serializable: txnIsSerializable(request),
      put: txnHasPut(request),
    }).toEqual(kind);
  });
});
