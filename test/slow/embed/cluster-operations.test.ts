import { expect, it } from 'vitest';
import { CLUSTER_OPERATIONS } from '../../support/test-cluster/cluster-operations.ts';
import { faultsOfOperation } from '../../support/test-cluster/table.ts';

it.each(Object.keys(CLUSTER_OPERATIONS))(
  'in each situation of a test cluster, %s ends or says what it waits for',
  async (name) => expect(await faultsOfOperation(name)).toEqual([]),
  600_000,
);
