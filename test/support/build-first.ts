/** The global set-up of each project that needs the Node build. vitest runs it only if a file of that project is selected. */
import type { TestProject } from 'vitest/node';
import { buildForNode } from './current-build.ts';

export default function setup(project: TestProject): void {
  buildForNode();
  project.onTestsRerun(buildForNode);
}
