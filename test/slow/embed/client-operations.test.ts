import { expect, it } from 'vitest';
import { CLIENT_OPERATIONS } from '../../support/test-cluster/client-operations.ts';
import { faultsOfOperation } from '../../support/test-cluster/table.ts';

it.each(Object.keys(CLIENT_OPERATIONS))(
  'in each situation of a test cluster, %s ends or says what it waits for',
  async (name) => expect(await faultsOfOperation(name)).toEqual([]),
  600_000,
);
