/** cp and mv while other clients write, and while requests fail. */
import { describe, expect, it } from 'vitest';
import { fakeIo } from '../../../../support/fakes/fake-io.ts';
import { denied } from '../../../../support/fakes/key-store.ts';
import { besideWayBack, Cluster, numbered, timedOut } from './cluster.ts';

const two = { '/a/1': 'x', '/a/2': 'y' };
const MV = 'mv /a/ /b/ --prefix';
const CP = 'cp /a/ /b/ --prefix';

describe('other clients', () => {
  it.each([MV, CP])(
    '%s reads a changed source again, drops a deleted source, and still takes one step',
    async (line) => {
      const cluster = new Cluster({ ...two, '/a/3': 'z' });
      cluster.beforeWrite(1, () => (cluster.put({ '/a/2': 'new' }, cluster.grant(9n)), cluster.del('/a/3')));
      expect(await cluster.run(line)).toMatchObject({ code: 0, out: expect.stringMatching(/^2 keys \w+\n$/) });
      expect(cluster.keys()).toEqual({
        ...(line === CP && { '/a/1': 'x', '/a/2': 'new@9' }),
        '/b/1': 'x',
        '/b/2': 'new@9',
      });
    },
  );

  it('a conflict in the middle of a move loses no other step', async () => {
    const cluster = Object.assign(new Cluster(numbered('/a/', 8)), { maxTxnOps: 4 });
    cluster.beforeWrite(2, () => cluster.put({ '/a/002': 'new' }));
    expect(await cluster.run(MV)).toMatchObject({ code: 0, out: '8 keys moved in 4 steps\n' });
    expect(cluster.keys()).toEqual({ ...numbered('/b/', 8), '/b/002': 'new' });
  });

  it.each([
    [MV, '1 key stays at the source /a/', `stop the clients that write these keys, and then run: etcdctl ${MV}`],
    [
      `${MV} --if-exists=replace`,
      '1 key stays at the source /a/',
      `stop the clients that write these keys, and then run: etcdctl ${MV} --if-exists=replace`,
    ],
    [CP, 'some keys were not copied', `to continue: etcdctl ${CP} --if-exists=skip`],
    [`${CP} --if-exists=replace`, 'some keys were not copied', `to continue: etcdctl ${CP} --if-exists=replace`],
  ])('%s does not overwrite a target that was written meanwhile', async (line, message, hint) => {
    const cluster = new Cluster(two);
    cluster.beforeWrite(1, () => cluster.put({ '/b/2': 'theirs' }));
    const err = `Error: ${message}\n  keys whose source or target other clients are writing: 1\n    /a/2\n  hint: ${hint}\n`;
    expect(await cluster.run(line)).toMatchObject({ code: 1, err });
    expect(cluster.keys()).toMatchObject({ '/a/2': 'y', '/b/1': 'x', '/b/2': 'theirs' });
  });

  it('an unrelated key between two targets does not stop a move', async () => {
    const cluster = new Cluster(two);
    cluster.beforeWrite(1, () => cluster.put({ '/b/15': 'theirs' }));
    expect(await cluster.run(MV)).toMatchObject({ code: 0, out: '2 keys moved\n' });
  });

  it('a target that was to be replaced, and is deleted meanwhile, is added', async () => {
    const cluster = new Cluster({ ...two, '/b/1': 'old', '/b/2': 'old' });
    cluster.beforeWrite(1, () => cluster.del('/b/1'));
    expect(await cluster.run(`${MV} --if-exists=replace`)).toMatchObject({
      code: 0,
      out: '2 keys moved, 1 replaced\n',
    });
  });

  it('a source that changes before every transaction stays, and does not hold back the other keys', async () => {
    const cluster = new Cluster(numbered('/a/', 8));
    cluster.onWrite = (send, number) => (cluster.put({ '/a/005': `${number}` }), send());
    expect(await cluster.run(MV)).toMatchObject({
      code: 1,
      out: '7 keys moved in 3 steps\n',
      err: expect.stringContaining('    /a/005\n'),
    });
    expect(cluster.writes).toHaveLength(33);
    expect(Object.keys(cluster.keys()).filter((key) => key.endsWith('5') || key.startsWith('/a/'))).toEqual(['/a/005']);
  });

  it('mv fails if a key is created under the source meanwhile', async () => {
    const cluster = new Cluster(two);
    cluster.beforeWrite(1, () => cluster.put({ '/a/3': 'new' }));
    const err = `Error: 1 key stays at the source /a/\n  keys that other clients have created meanwhile: 1\n  hint: stop the clients that write these keys, and then run: etcdctl ${MV}\n`;
    expect(await cluster.run(MV)).toMatchObject({ code: 1, out: '2 keys moved\n', err });
  });

  it('mv fails if its only source is deleted meanwhile', async () => {
    const cluster = new Cluster(two);
    cluster.beforeWrite(1, () => cluster.del('/a/1'));
    const err = 'Error: another client has deleted the source: nothing was changed\n';
    expect(await cluster.run('mv /a/1 /b', { tty: true })).toMatchObject({
      code: 1,
      err: expect.stringContaining(err),
    });
  });
});

describe('a move that stops', () => {
  const inSteps = (): Cluster => Object.assign(new Cluster(numbered('/a/', 8)), { maxTxnOps: 4 });
  const hint = `  hint: to continue: etcdctl ${MV}\n`;

  it('a step whose answer is lost is found in the history, also after its source was read again', async () => {
    const cluster = inSteps();
    cluster.onWrite = async (send, number) => {
      if (number === 2) cluster.put({ x: '', '/a/002': 'new', y: '', z: '' });
      const answer = await send();
      if (number === 3) throw timedOut();
      return answer;
    };
    const { code, out } = await cluster.run(`${MV} -w json`);
    expect([code, JSON.parse(out)]).toMatchObject([0, { added: 8, revisions: [10, 15, 16, 17] }]);
  });

  it("another client's copy is not taken for the lost step of a move", async () => {
    const cluster = new Cluster({ a: 'x' });
    cluster.loseWrite(1, false, () => cluster.put({ b: 'x' }));
    expect(await cluster.run('mv a b')).toMatchObject({ code: 1, err: expect.stringContaining('it is unknown') });
  });

  it('a step that is not in the history is reported as unknown, and the same command finishes the job', async () => {
    const cluster = inSteps();
    cluster.loseWrite(2, false);
    const err = `Error: mv stopped after 2 of 8 keys: context deadline exceeded\n  it is unknown whether one more transaction was applied\n${hint}`;
    expect(besideWayBack(await cluster.run(MV))).toEqual({ code: 1, out: '', err });
    expect(await cluster.run(MV)).toMatchObject({ code: 0 });
    expect(cluster.keys()).toEqual(numbered('/b/', 8));
  });

  it('a copy that is refused midway says how far it got, and is not uncertain', async () => {
    const cluster = inSteps();
    cluster.onWrite = (send, number) => (number === 2 ? Promise.reject(denied()) : send());
    const err = `Error: cp stopped after 2 of 8 keys: etcdserver: permission denied\n  hint: to continue: etcdctl ${CP} --if-exists=skip\n`;
    expect(besideWayBack(await cluster.run(CP))).toMatchObject({ code: 1, err });
  });

  it('Ctrl-C stops a move between two steps, and shows how to undo the steps so far', async () => {
    const [cluster, io] = [inSteps(), fakeIo({ tty: true, env: { NO_COLOR: '1' } })];
    cluster.beforeWrite(2, () => io.interrupt('SIGINT'));
    const run = await cluster.run(MV, { io });
    expect([run.code, besideWayBack(run).err]).toEqual([
      130,
      `to undo: etcdctl rollback --undo-rev 10-11 --prefix /\nError: mv stopped after 4 of 8 keys: interrupted\n${hint}`,
    ]);
    expect(run.err).toMatch(/moving .* 25% of 8/);
  });

  it('a move stops if the cluster is restored, and offers no undo for revisions that no longer exist', async () => {
    const cluster = inSteps();
    cluster.beforeWrite(2, () => cluster.replace({ '/a/000': 'v' }));
    const { code, err } = besideWayBack(await cluster.run(MV, { tty: true }));
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(
        /^do not use the plan above.*\nError: mv stopped after 2 of 8 keys: the revision went back.*\n.*unknown.*\n.*restored or wiped/,
      ),
    ]);
  });

  it('a move does not succeed if it cannot check that its source is empty', async () => {
    const cluster = new Cluster(two);
    cluster.before = (method) => (method === 'range' && cluster.writes.length > 0 ? timedOut() : undefined);
    const err = `Error: mv stopped after 2 of 2 keys: context deadline exceeded\n${hint}`;
    expect(await cluster.run(MV)).toMatchObject({ code: 1, err });
  });
});
