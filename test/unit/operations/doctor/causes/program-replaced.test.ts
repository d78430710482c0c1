import { symlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { replacedProgram } from '../../../../../src/host/machine/examine/container.ts';
import type { LocalMember } from '../../../../../src/host/machine/member/local-member.ts';
import { examine } from '../../../../../src/operations/doctor/engine.ts';
import { NodeRoot } from '../../../../support/host/node-root.ts';
import { factsOf, up } from '../facts.ts';
import { dataOf, nodeOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';

/** @param link the target of /proc/PID/exe. The process's root has the file /usr/bin/etcd. */
const runningAs = (link: string) => () => {
  const source = new NodeRoot({ '/proc/7/root/usr/bin/etcd': 'a program' }).at('/proc/7');
  symlinkSync(link, `${source}/exe`);
  const path = replacedProgram({ running: { source } } as LocalMember);
  return factsOf([up(1, { version: '3.5.1' }), up(2, { version: '3.6.18' })], {
    node: nodeOf({ data: dataOf(0n), replacedProgram: path }),
  });
};

describeCause('program-replaced', {
  reports: {
    'a program whose file has been replaced': [
      runningAs('/usr/bin/etcd (deleted)'),
      { values: { path: '/usr/bin/etcd' } },
    ],
  },
  ignores: {
    'a program that is still on disk': runningAs('/usr/bin/etcd'),
    'a program whose file is gone without a replacement': runningAs('/tmp/etcd (deleted)'),
  },
});

it('the restart of a replaced program comes before the advice to upgrade', async () => {
  const { findings } = await examine(runningAs('/usr/bin/etcd (deleted)')(), ['versions', 'node']);
  expect(findings.map(({ code }) => code)).toEqual(['program-replaced', 'versions-differ', 'release-data-fault']);
});
