/** `member add` and `member remove` on real etcd, when a member is down or the change costs the quorum. */
import { expect, it, onTestFinished } from 'vitest';
import { findRelease, findReleases, lastOrEach } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { endpointsOf, eventually, Scene } from '../doctor/incidents/scene.ts';

describeReleases([findRelease('3.3') ?? [], lastOrEach(findReleases())].flat(), 'etcd', (release) => {
  function newScene(): Scene {
    const scene = new Scene(release);
    onTestFinished(() => scene.end());
    return scene;
  }

  it('a refused membership change names the dead member, and the printed command unblocks the change', {
    timeout: 180_000,
  }, async () => {
    const scene = newScene();
    const [first, , third] = await scene.three();
    const etcdctl = (line: string) => runPrinted(`etcdctl ${line} ${endpointsOf(first)}`);
    const add = `member add m4 --peer-urls=${scene.host(4).peerUrl}`;
    await third.stop();
    await first.serves();

    const refusedAdd = await etcdctl(add);
    expect(refusedAdd).toMatchObject({ code: 1, out: '' });
    expect(refusedAdd.err).toMatch(
      /^Error: etcdserver: unhealthy cluster\n {2}m3 does not answer, and etcd adds no member/m,
    );
    const refusedRemoval = await etcdctl('member remove m2');
    expect(refusedRemoval).toMatchObject({ code: 1, out: '' });
    expect(refusedRemoval.err).toMatch(/^Warning: the cluster will lose its quorum with this removal/);
    expect(refusedRemoval.err).toMatch(/unhealthy cluster\n {2}m3 does not answer, and etcd removes no running member/);

    // etcd accepts a membership change only after the other members have been connected for five seconds.
    await eventually(() => scene.paste(printedCommands(refusedAdd.err).at(-1) ?? ''));
    await eventually(async () => expect(await etcdctl(add)).toMatchObject({ code: 0, err: '' }));
  });

  it('member add warns that adding a second voter loses the quorum', { timeout: 180_000 }, async () => {
    const scene = newScene();
    const only = await scene.one();
    const add = (url: string) => runPrinted(`etcdctl member add m2 --peer-urls=${url} ${endpointsOf(only)}`);
    expect((await add(only.peerUrl)).err).toMatch(/^Error: /);
    const { code, out, err } = await add(scene.host(2).peerUrl);
    expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^Member +\w+ added to cluster/) });
    expect(err).toMatch(
      /^Warning: once m2 is added, the cluster stops until m2 runs: .* needs 2 .* only 1 is in service\n/,
    );
    await expect(scene.go(endpointsOf(only), '--command-timeout=1s', 'put', 'a', 'b')).rejects.toThrow(
      /deadline|leader|timed out/,
    );
  });
});
