import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runStorageTests } from '../../bench/kubernetes.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const directory = temporaryFolder('storage-tests-');

/** Writes a script that stands in for Kubernetes' storage tests. */
function script(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, `#!/usr/bin/env bash\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
}

it("the Kubernetes benchmark counts a server's CPU time up to its exit", async () => {
  const ending = `const until = process.cpuUsage().user + 300_000; while (process.cpuUsage().user < until); process.exit()`;
  const server = `process.on('SIGTERM', () => { ${ending} }); setInterval(() => {}, 1000); console.log(process.argv[1])`;
  const tests = script(
    'tests',
    `mkfifo "$0.pipe"
    "$TEST_ASSET_ETCD" --name=a >"$0.pipe" &
    pid=$!
    read -r said <"$0.pipe" && [ "$said" = --name=a ] || exit 1
    kill "$pid"; wait "$pid"; exit 0`,
  );
  const run = await runStorageTests([tests], [process.execPath, '-e', server, '--']);
  expect(run.servers).toBe(1);
  expect(run.cpuMs).toBeGreaterThanOrEqual(300);
});

it("when a Kubernetes storage test fails, the benchmark fails and shows the test's output", async () => {
  const tests = script('failing', 'echo "--- FAIL: TestGet"; exit 1');
  await expect(runStorageTests([tests], ['true'])).rejects.toThrow('--- FAIL: TestGet');
});

it('the Kubernetes benchmark fails if the tests did not start the measured server', async () => {
  await expect(runStorageTests(['true'], ['true'])).rejects.toThrow('did not start what TEST_ASSET_ETCD names');
});
