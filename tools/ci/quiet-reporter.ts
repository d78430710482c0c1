// The reporter of `npm test`. It prints the progress, the failures, the reasons of skipped tests, and the counts.
import { MinimalReporter, type SerializedError, type TestModule, type TestSpecification } from 'vitest/node';

const FILES_PER_LINE = 50;

export default class QuietReporter extends MinimalReporter {
  #total = 0;
  #ended = 0;

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications);
    this.#total = specifications.length;
    this.#ended = 0;
  }

  override onTestModuleEnd(file: TestModule): void {
    super.onTestModuleEnd(file);
    this.#ended += 1;
    if (this.#ended % FILES_PER_LINE === 0) this.log(`${this.#ended} of ${this.#total} test files have run`);
  }

  override onTestRunEnd(
    files: readonly TestModule[],
    errors: readonly SerializedError[],
    reason: 'passed' | 'interrupted' | 'failed',
  ): void {
    const counts = new Map<string, number>();
    for (const test of files.flatMap((file) => [...file.children.allTests()])) {
      const result = test.result();
      if (result.state !== 'skipped') continue;
      const why = result.note ?? `a condition in ${test.module.relativeModuleId} is not met`;
      counts.set(why, (counts.get(why) ?? 0) + 1);
    }
    // vitest also reports the tests that `-t` leaves out as skipped.
    if (this.ctx.config.testNamePattern === undefined)
      for (const [why, count] of counts) this.log(`${count} skipped: ${why}`);
    super.onTestRunEnd(files, errors, reason);
  }
}
