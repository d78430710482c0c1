import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, beforeEach, describe } from 'vitest';
import { skipped } from '../skipped.ts';
import { NODE_TIMEOUT_MS, RealNode, scriptPath } from './node.ts';
import { hostKindOf, missingProgram, type NodeOptions } from './programs.ts';

export { type CommandOptions, RealNode, USER } from './node.ts';
export { BUILDS, GO_ETCDCTL, KUBERNETES_MINOR } from './programs.ts';

/**
 * Defines a suite whose tests share one node. The node boots before the first test, and is removed after the last test
 * or a failed boot. Where no node can run, the suite is skipped with the reason.
 */
export function describeOnNode(title: string, options: NodeOptions, body: (node: RealNode) => void): void {
  const reason = whyNoNode(options);
  if (reason !== undefined) return skipped(title, reason);
  describe(title, { timeout: NODE_TIMEOUT_MS }, () => {
    const node = new RealNode(options);
    beforeAll(() => node.boot(), NODE_TIMEOUT_MS);
    afterAll(() => node.remove());
    beforeEach(({ onTestFailed }) => {
      onTestFailed(async () => console.log((await node.run('journalctl --no-pager --lines=30')).out));
    });
    body(node);
  });
}

function whyNoNode(options: NodeOptions): string | undefined {
  if (process.platform !== 'linux') return 'needs Linux';
  const obstacle = execFileSync(scriptPath('host.sh'), ['check', hostKindOf(options)], { encoding: 'utf8' }).trim();
  return obstacle === '' ? missingProgram(options) : obstacle;
}
