/** A user who ran doctor through sudo pastes its commands into a shell without root's rights. */
import { expect, it } from 'vitest';
import { adviceText, spansOf } from '../../../../src/base/advice/render.ts';
import { systemScript } from '../../../../src/base/index.ts';
import { answering, examine, factsOf } from './facts.ts';
import { dataOf, networkOf, nodeOf, three } from './node-facts.ts';

const SUDO = { launcher: ['sudo'] };

it("under sudo, each command in doctor's fixes for a node begins with sudo", async () => {
  const node = nodeOf({
    isStopped: true,
    duplicates: ['/etc/kubernetes/manifests/etcd.yaml.bak'],
    mistakes: () => [{ kind: 'missing-folder', folder: '/a', path: '/a', owner: 'etcd' }],
    network: networkOf({ acceptsConnections: async (url) => url.endsWith(':2380') }),
    data: dataOf(9n, { lockHolder: () => ({ pid: 5, name: 'backup' }) }),
    askPeer: async (url) => (url.includes('10.0.0.1:') ? undefined : { clusterId: 7n, members: three }),
  });
  const findingsIf = async (answer: 'contains' | 'lacks') => {
    const facts = factsOf([], { node, containment: answering(answer), print: (value) => spansOf(value, SUDO) });
    return (await examine(facts, 'node')).findings;
  };
  const findings = [...(await findingsIf('contains')), ...(await findingsIf('lacks'))];
  const commands = findings.flatMap(({ fix = '' }) =>
    Array.from(fix.matchAll(/`([^`]+)`/g), ([, command = '']) => command),
  );
  const programs = commands.map((command) => command.split(' ', 2).join(' '));
  expect(new Set(programs)).toEqual(
    new Set(['mv', 'etcdctl', 'etcdutl', 'kill', 'ss', 'install'].map((program) => `sudo ${program}`)),
  );
});

it('under sudo, a pattern is expanded by a shell that has the rights to list its folder', () => {
  expect(adviceText(systemScript('tail /a/*.log'), {})).toBe('tail /a/*.log');
  expect(adviceText(systemScript('tail /a/*.log'), SUDO)).toBe("sudo sh -c 'tail /a/*.log'");
});
