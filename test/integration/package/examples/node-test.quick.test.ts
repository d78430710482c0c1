import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

it('the node:test example passes when it imports the package by name', () => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--test', '--test-reporter=tap', 'test/integration/package/examples/node-test.mjs'],
    {
      encoding: 'utf8',
      env: { ...process.env, NODE_TEST_CONTEXT: undefined },
    },
  );
  expect(`${stdout}${stderr}`).toMatch(/# pass 1\b/);
  expect(status).toBe(0);
});
