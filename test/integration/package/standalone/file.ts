/** The builds that the tests compare. */
import { root } from '../../../../tools/project.ts';
import { buildStandalone } from '../../../../tools/standalone/build.ts';
import { hostTarget } from '../../../../tools/standalone/targets.ts';
import type { Tool } from '../../../support/processes/subject.ts';

/** The names under which the executable can be called. */
type Name = Tool | 'etcd';

const directory = `${root}dist/standalone`;

export { builtFile } from '../../../support/processes/subject.ts';

/** Builds the executable with bytecode, as is done for the other targets, and returns its directory. */
export function buildWithBytecode(): string {
  const target = hostTarget();
  buildStandalone({ target, directory: `${directory}/${target}`, bytecode: true });
  return `${directory}/${target}`;
}

/** Returns the path of the same tool in the Node build. */
export const onNode = (tool: Name): string => `${root}bin/${tool}.js`;
