/** Pastes what we print under the two aliases that operators of kubeadm's etcd 3.3 have, in bash and in zsh. */
import { spawnSync } from 'node:child_process';
import { createServer } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { findRelease } from '../../../support/servers/binaries.ts';
import { byDepth } from '../../../support/depth.ts';
import { portOf } from '../../../support/servers/ports.ts';
import { skipped } from '../../../support/skipped.ts';
import { parse, sourceNodes } from '../../../support/source-nodes.ts';
import { count, Desk, empty, put, SHELLS } from './desk.ts';
import { PASTES } from './pastes.ts';
import { chainsByFile, commandsWithEndpoints, joinedByHand } from './templates.ts';

const nodes = sourceNodes(/etcd[cu]tl|chain|pipeline|&&|\| /);

/** The number of chains and pipes in each file. A new chain with etcdctl needs a paste that names its file. */
const WITH_ETCDCTL = {
  'cli/browser/views/level.ts': 1,
  'cli/command-parts/values/restore-commands.ts': 5,
  // Its second chain has only `mv`.
  'cli/commands/help/topics.ts': 2,
  'cli/commands/snapshot/diff.ts': 1,
  'cli/program/failure.ts': 1,
  'cli/program/help/pages/cluster.ts': 2,
  'cli/program/help/pages/writing.ts': 1,
};

/** These chains have only other programs, which no alias of etcdctl changes. */
const WITHOUT_ETCDCTL = {
  'cli/program/help/pages/reading.ts': 4,
  // `command` passes by an alias, and PowerShell has no alias with flags.
  'cli/program/help/pages/tools.ts': 2,
  'ecosystem/distributions/records/rancher.ts': 1,
  'offline/rescue/inspect/unfinished.ts': 2,
  'offline/snapshot/member-files/access.ts': 1,
  'offline/snapshot/source/packed/snapshot.ts': 1,
  'operations/doctor/advice/other-data.ts': 1,
  'operations/doctor/advice/rejoin.ts': 1,
  'operations/doctor/causes/certificates/files.ts': 1,
  'operations/doctor/causes/data-directory.ts': 1,
  'operations/doctor/causes/objects/namespaces.ts': 4,
};

describe('the templates of the source', () => {
  it('every chain and pipe comes from the builder', () => expect(joinedByHand(nodes)).toEqual([]));

  it.each(["steps.join(' && ')", '`${first} | ${second}`', '`diff <(${first})`'])(
    'the search for chains that were written by hand finds %s',
    (source) => expect(joinedByHand(parse('src/cli/x.ts', source))).toHaveLength(1),
  );

  it('every chain and pipe with etcdctl is pasted by a test', () => {
    expect(chainsByFile(nodes)).toEqual({ ...WITH_ETCDCTL, ...WITHOUT_ETCDCTL });
    expect(new Set(PASTES.flatMap(({ covers = [] }) => covers))).toEqual(new Set(Object.keys(WITH_ETCDCTL)));
  });
});

const release = findRelease('3.3');
if (release === undefined) skipped('pasting under aliases', 'needs a real etcd 3.3');

for (const shell of release === undefined
  ? []
  : byDepth<(keyof typeof SHELLS)[]>({ gate: ['bash'], full: ['bash', 'zsh'] })) {
  if (spawnSync(SHELLS[shell], ['-c', ':']).status !== 0) skipped(`pasting in ${shell}`, `needs ${shell}`);
  else
    for (const alias of byDepth<Desk['alias'][]>({ gate: ['semicolon'], full: ['semicolon', 'exec'] }))
      describe(`in ${shell}, under the ${alias} alias`, () => pasteAll(shell, alias));
}

function pasteAll(shell: keyof typeof SHELLS, alias: Desk['alias']): void {
  let desk: Desk;
  beforeAll(async () => {
    desk = await Desk.start(release!, alias, shell);
  });
  afterAll(() => desk.stop());
  beforeEach(async () => {
    desk.clear();
    await Promise.all([empty(desk.main), empty(desk.second)]);
  });

  for (const { title, run, expected, behindExec = expected } of PASTES) {
    const wanted = alias === 'exec' ? behindExec : expected;
    it(`${title} ${wanted}`, async () => {
      const [outcome, { text }] = await run(desk);
      expect(outcome, text).toBe(wanted);
    });
  }

  it("a command with its own endpoints goes there, and not to the alias's members, even if it gets no answer", async () => {
    let connections = 0;
    const named = createServer((socket) => (connections++, socket.destroy()));
    await new Promise<void>((resolve) => named.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void named.close());
    const commands = commandsWithEndpoints(nodes, `https://127.0.0.1:${portOf(named)}`);
    const online = commands.filter((command) => !command.includes('context add'));
    expect(online.length).toBeGreaterThan(10);
    const astray: string[] = [];
    for (const command of online) {
      const [before, received] = [connections, await bytesReceived(desk)];
      const { code } = await desk.type(`${command} --command-timeout=500ms --dial-timeout=500ms`);
      if (code === 0 || connections === before || (await bytesReceived(desk)) > received) astray.push(command);
    }
    expect(astray).toEqual([]);
  });

  it.each(['--endpoints', '--only-endpoints'])('snapshot save %s=URL saves each member in turn', async (flag) => {
    for (const [at, url] of desk.mainUrls.entries()) {
      const others = desk.main.gateways.filter((_, index) => index !== at);
      const received = await bytesReceived(desk, others);
      expect(await desk.type(`etcdctl snapshot save m${at}.db ${flag}=${url}`)).toMatchObject({ code: 0 });
      expect(await bytesReceived(desk, others)).toBe(received);
    }
  });

  it.each(['alarm resolve', 'snapshot save x.db', 'export', 'context add mixed', 'compaction --latest'])(
    "%s refuses typed --endpoints of another cluster than the alias's",
    async (command) => {
      expect(await desk.type(`etcdctl ${command} --endpoints=${desk.secondUrl}`)).toEqual({
        code: 1,
        text: expect.stringMatching(/name different clusters[^]*--only-endpoints=/),
      });
    },
  );

  it("doctor reports typed --endpoints of another cluster than the alias's", async () => {
    const { code, text } = await desk.type(`etcdctl doctor --only=members --endpoints=${desk.secondUrl}`);
    expect({ code, text }).toEqual({ code: 1, text: expect.stringMatching(/FAIL[^]*cluster/) });
  });

  it("a named context is refused under the alias, and Go's commands add no hint for a script", async () => {
    await put(desk.main, '/color', 'red');
    await desk.type('events context add staging --yes');
    const refusal = { code: 1, text: expect.stringContaining('not in the context staging: nothing was done') };
    expect(await desk.type('etcdctl del /color --context=staging')).toEqual(refusal);
    const repeated = await desk.type(`etcdctl del /color --endpoints=${desk.mainUrls[0]}`);
    expect([repeated, await count(desk.main, '/color')]).toEqual([{ code: 0, text: '1\n' }, 0]);
  });
}

/** Every gRPC request adds to this metric. */
async function bytesReceived(desk: Desk, gateways = desk.main.gateways): Promise<number> {
  const sizes = await Promise.all(gateways.map((each) => each.metric('etcd_network_client_grpc_received_bytes_total')));
  return sizes.reduce((sum, size) => sum + size);
}
