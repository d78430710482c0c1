/** Commands that read a file also accept a shell's process substitution, `<(…)`, which can be read only once. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { Place } from './place.ts';

const place = new Place();
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster();
  place.env = { ETCDCTL_ENDPOINTS: cluster.endpoints.join() };
  await place.sh('etcdctl put a 1; etcdctl snapshot save s.db; etcdctl export >keys');
});
afterAll(async () => {
  await cluster?.stop();
  place.remove();
});

const bash = async (line: string): Promise<string> => {
  const { code, out, err } = await place.sh(`exec bash -c '${line}'`);
  expect({ line, code, err: code === 0 ? '' : err }).toEqual({ line, code: 0, err: '' });
  return out;
};

it.each([
  ['etcdutl snapshot status <(cat s.db)', 'etcdutl snapshot status s.db'],
  ['cat s.db | etcdctl snapshot get /dev/stdin a', 'etcdctl snapshot get s.db a'],
  ['etcdutl snapshot diff <(cat s.db) s.db | wc -c', 'echo 0'],
  ['etcdutl snapshot restore <(cat s.db) --data-dir piped 2>&1 && ls piped/member', 'echo snap; echo wal'],
  ['etcdutl snapshot status <(gzip -c s.db)', 'etcdutl snapshot status s.db'],
  ['etcdctl import <(cat keys) --if-exists=replace', 'echo + 0 "~" 0 = 1'],
])('a pipe works in place of a file: %s', async (line, same) => {
  const out = await bash(line);
  expect(out.endsWith(await bash(same))).toBe(true);
});

it('a named pipe is read to its end, also if its writer comes late or writes nothing', async () => {
  // A writer can open the pipe only once the command has opened it.
  const late = await bash('mkfifo late; etcdutl snapshot status late & cat s.db >late; wait $!');
  expect(late).toBe(await bash('etcdutl snapshot status s.db'));
  expect(await bash('etcdutl snapshot status late & : >late; wait $!; echo $?')).toBe('1\n');
});

it.each(['etcdutl snapshot status', 'etcdutl snapshot verify', 'etcdutl snapshot restore --data-dir=stalled'])(
  'SIGTERM ends `%s` while its named pipe stalls',
  async (command) => {
    // The write ends only after the command has read most of it, and the pipe then stays open.
    const stall = 'exec 3>stalls; cat s.db >&3; head -c 200000 /dev/zero >&3';
    const line = `rm -f stalls; mkfifo stalls; ${command} stalls & ${stall}; kill $!; wait $!; echo $?`;
    expect(await bash(line)).toBe('143\n');
  },
);

it('snapshot status names the encoding of a base64 snapshot in a pipe', async () => {
  const { code, err } = await place.sh(`exec bash -c 'etcdutl snapshot status <(base64 s.db)'`);
  expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('encoded with base64') });
});
