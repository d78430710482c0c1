/** Runs once around a whole test run, in the main process. The workers start later, and inherit its environment. */
import { writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { checklist } from '../parity/checklist/index.ts';
import { readRecord, RECORD_VARIABLE } from '../parity/harness/record.ts';
import { summarise } from '../parity/harness/summary.ts';
import { uncovered } from '../parity/uncovered.ts';
import { describeReleases } from './servers/binaries.ts';
import { serveBudget } from './budget/budget.ts';
import { SERVERS_PER_CORE } from './budget/share.ts';
import { enterEnvironment } from './environment/create.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The socket at which the workers claim servers. */
    budget: string;
  }
}

/** The other projects have only single tests for real etcd, and the closing list of skips names those. */
const usesRealEtcd = ({ vitest }: TestProject): boolean =>
  vitest.projects.some(({ name }) => !/^(unit|integration)/.test(name));

/** Returns the teardown function, which runs after the last test. */
export default async function setup(project: TestProject): Promise<() => void> {
  const releases = describeReleases();
  if (usesRealEtcd(project)) console.log(releases);
  const leaveEnvironment = enterEnvironment();
  const budget = join(tmpdir(), 'budget');
  const closeBudget = await serveBudget(budget, SERVERS_PER_CORE * availableParallelism());
  project.provide('budget', budget);
  const record = join(tmpdir(), 'parity-record');
  writeFileSync(record, '');
  process.env[RECORD_VARIABLE] = record;
  return () => {
    for (const line of summarise(readRecord(record), { bullets: new Set(checklist.keys()), uncovered }))
      console.log(line);
    closeBudget();
    leaveEnvironment();
  };
}
