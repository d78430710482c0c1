/** Bullets of the checklist that no case covers, each with the reason. */

/** From the first to the last bullet of a part, both included. */
function span(part: string, first: number, last: number): string[] {
  return Array.from({ length: last - first + 1 }, (_, index) => `${part}-${String(first + index).padStart(3, '0')}`);
}

export const uncovered: readonly { readonly bullets: readonly string[]; readonly reason: string }[] = [
  {
    bullets: [...span('F', 1, 27), ...span('H', 1, 10)],
    reason:
      'etcdutl works on files, not on a server: test/unit/cli/commands/offline and test/integration/offline/files compare it with the real one',
  },
  {
    bullets: ['D-024', 'D-124', 'D-129'],
    reason:
      "with -w table, Go's watch, lock and elect end where ours print a table and go on: test/integration/scenarios/formats.gate.test.ts has them",
  },
];
