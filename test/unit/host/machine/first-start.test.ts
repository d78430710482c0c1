import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { choose } from '../../../../src/host/machine/find/choose.ts';
import type { Candidate } from '../../../../src/host/machine/supervisors/supervisor.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it.each([1, 2, 3, 4])('the only member is found if etcd creates its data just before disk access %i', (look) => {
  const folder = temporaryFolder('first-start-');
  let looks = 0;
  const nextStart = {
    get dataDir() {
      if (++looks === look) mkdirSync(join(folder, 'member'));
      return folder;
    },
  };
  const member = { distribution: 'rhel', source: 'etcd.service', nextStart } as Candidate;
  expect(choose([member], { root: folder, member: '' })?.source).toBe('etcd.service');
});
