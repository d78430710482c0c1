/** The global set-up of each project that needs the Node build. vitest runs it only if a file of that project is selected. */
import type { TestProject } from 'vitest/node';
import { buildForNode } from './current-build.ts';

declare module 'vitest' {
  interface ProvidedContext {
    isBuilt?: true;
  }
}

export default function setup(project: TestProject): void {
  // The projects of a run share one build.
  const run = project.vitest.getRootProject();
  if (run.getProvidedContext().isBuilt) return;
  run.provide('isBuilt', true);
  buildForNode();
  project.onTestsRerun(buildForNode);
}
