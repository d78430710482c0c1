/** Each limit of docs/reference/limits.md on the built programs: at the limit, just above it, and with endless input. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { keyPemOf, pemOf } from '../../../support/certificate-builder.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { serverSubject } from '../../../support/processes/subject.ts';
import { root } from '../certificates/parts.ts';
import { Place } from '../scripts/place.ts';

const [KIB, MIB] = [1024, 1024 * 1024];
/** The standalone executable reserves far more memory than it uses, and the reservation counts against the limit. */
const DATA_MIB = process.env['ETCDCTL_UNDER_TEST'] ? 1500 : 900;
/** Limits the data segment and the file size. `Place` limits the time. */
const CAPS = `ulimit -d ${DATA_MIB * KIB}; ulimit -f ${600 * KIB}`;

const place = new Place();
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster();
  const [client, peer] = await lastingPorts(2);
  place.env = {
    ETCDCTL_ENDPOINTS: cluster.endpoints.join(),
    TMPDIR: place.path,
    ETCD_FLAGS: `--listen-client-urls=https://127.0.0.1:${client} --advertise-client-urls=https://127.0.0.1:${client} --listen-peer-urls=http://127.0.0.1:${peer}`,
  };
  symlinkSync(serverSubject(), join(place.path, 'etcd'));
  mkdirSync(join(place.path, '.config/etcdctl/contexts'), { recursive: true });
  writeFileSync(join(place.path, 'pair.pem'), pemOf([root]) + keyPemOf(root));
  await place.sh('etcdctl put a 1; etcdctl snapshot save s.db');
});
afterAll(async () => {
  await cluster?.stop();
  place.remove();
});

async function capped(line: string): Promise<{ code: number; text: string }> {
  const { code, out, err } = await place.sh(`${CAPS}; ${line}`);
  return { code, text: (out + err).slice(-2000) };
}

interface Input {
  /** A command line that reads the file `input`. */
  readonly command: string;
  readonly maxBytes: number;
  /** The limited part of the input starts with this, and is filled with spaces or `fill`. */
  readonly start?: string;
  readonly fill?: string;
  /** The text before and after the limited part of the input. */
  readonly around?: readonly [string, string];
  /** A part of the output at the limit, which shows that the input was read. */
  readonly read: string;
}

const TOO_LARGE_TO_SEND = 'larger than max';
const CONTEXTS = '.config/etcdctl/contexts';
/** The error names the endpoint only if the client has tried to connect before the timeout. */
const NO_SERVER = '--endpoints=unixs://none --dial-timeout=1s --command-timeout=1s';
const SERVER = 'etcd $ETCD_FLAGS --key-file=pair.pem';

const INPUTS: Readonly<Record<string, Input>> = {
  'the value of put': { command: 'etcdctl put k <input', maxBytes: 16 * MIB, read: TOO_LARGE_TO_SEND },
  'the value of put with --max-request-bytes': {
    command: `etcdctl put k --max-request-bytes=${17 * MIB} <input`,
    maxBytes: 17 * MIB,
    read: TOO_LARGE_TO_SEND,
  },
  'a transaction': { command: 'etcdctl txn <input', maxBytes: 16 * MIB, start: '\nput k ', fill: 'x', read: 'EOF' },
  'a line of watch -i': {
    command: 'etcdctl watch -i <input',
    maxBytes: 4 * MIB,
    start: 'progress',
    around: ['', '\n'],
    read: 'EOF',
  },
  'a prompted password': {
    command: 'etcdctl --user=u get k <input',
    maxBytes: 64 * KIB,
    around: ['', '\n'],
    read: 'Password',
  },
  'a new password': {
    command: 'etcdctl user passwd nobody --interactive=false <input',
    maxBytes: 64 * KIB,
    start: 'secret',
    around: ['', '\n'],
    read: 'user name not found',
  },
  'an alias': {
    command: 'etcdctl context add pasted --from=alias <input',
    maxBytes: 64 * KIB,
    start: `alias e='etcdctl --endpoints=127.0.0.1:1'`,
    read: 'pasted',
  },
  '--cacert': {
    command: `etcdctl ${NO_SERVER} --cacert=input get k`,
    maxBytes: 4 * MIB,
    start: pemOf([root]),
    read: 'none',
  },
  '--key': {
    command: `etcdctl ${NO_SERVER} --cert=pair.pem --key=input get k`,
    maxBytes: 4 * MIB,
    start: keyPemOf(root),
    read: 'none',
  },
  'a context': {
    command: `ln -sf "$PWD/input" ${CONTEXTS}/big.json; etcdctl context show big`,
    maxBytes: MIB,
    start: '{"endpoints":["127.0.0.1:7"]}',
    read: '127.0.0.1:7',
  },
  '--encryption-config': {
    command: 'etcdctl put k v --encryption-config=input',
    maxBytes: MIB,
    start: 'kind: Other\n',
    read: 'its kind is "Other"',
  },
  'the first line of an import': {
    command: 'etcdctl import input',
    maxBytes: MIB,
    start: '{"etcdctl":1}',
    around: ['', '\n{"end":0}\n'],
    read: '+ 0',
  },
  'a line of an import': {
    command: 'etcdctl import - <input',
    maxBytes: 32 * MIB,
    start: '{"end":0}',
    around: ['{"etcdctl":1}\n', '\n'],
    read: '+ 0',
  },
  '--config-file of the server': {
    command: 'etcd --config-file=input',
    maxBytes: MIB,
    start: 'name: []\n',
    read: 'is a list',
  },
  '--cert-file of the server': { command: `${SERVER} --cert-file=input`, maxBytes: 4 * MIB, read: 'PEM' },
  '--client-crl-file of the server': {
    command: `${SERVER} --cert-file=pair.pem --client-crl-file=input`,
    maxBytes: 16 * MIB,
    read: 'revocation list',
  },
};

describe.each(Object.entries(INPUTS))(
  '%s',
  (_, { command, maxBytes, start = '', fill = ' ', around = ['', ''], read }) => {
    const path = join(place.path, 'input');
    const withBytes = (bytes: number) => {
      rmSync(path, { force: true });
      writeFileSync(path, around.join(start.padEnd(bytes, fill)), { mode: 0o600 });
      return capped(command);
    };
    const refusal = /is larger than \d+ [KM]iB/;

    it('an input of exactly the maximum size is read', async () => {
      const { text } = await withBytes(maxBytes);
      expect(text).toContain(read);
      expect(text).not.toMatch(refusal);
    });

    it('an input is refused if it is one byte above the limit, or endless', async () => {
      const refused = { code: expect.toBeOneOf([1, 3, 128]), text: expect.stringMatching(refusal) };
      expect(await withBytes(maxBytes + 1)).toEqual(refused);
      rmSync(path);
      symlinkSync('/dev/zero', path);
      expect(await capped(command)).toEqual(refused);
    });
  },
);

it.each([
  ['yes | etcdctl txn', 'malformed comparison'],
  [`yes 'version("a") = "0"' | etcdctl txn`, 'more than 250000 lines'],
  [`(echo; echo "put a '"; yes) | etcdctl txn`, 'more than 250000 lines'],
  [`yes 'watch a' | etcdctl watch -i`, 'more than 10000 watch requests'],
  ['yes | etcdctl import -', 'not a valid export file'],
  [`yes '' | etcdctl import -`, 'more than 100000 empty lines'],
  [`(echo '{"etcdctl":1}'; yes) | etcdctl import -`, 'line 2 of the export is damaged'],
  [`(echo '{"etcdctl":1}'; cat /dev/zero) | etcdctl import -`, 'line 2: the line is larger than 32 MiB'],
  [`(printf '\\377\\376'; yes | tr -d '\\n') | etcdctl import -`, 'the first line is larger than 1 MiB'],
  ['yes | etcdutl snapshot status -', 'does not start with a valid meta page'],
  ['etcdutl snapshot restore /dev/zero --data-dir=restored', 'does not start with a valid meta page'],
  ['gzip </dev/zero | etcdutl snapshot status -', 'does not start with a valid meta page'],
  ['cat s.db /dev/zero | etcdutl snapshot status -', 'the stream, whose database has'],
])('the command %s fails with an error because its input is too large', async (line, message) => {
  expect(await capped(line)).toEqual({ code: expect.toBeOneOf([1, 3]), text: expect.stringContaining(message) });
});

it('endless output from kubectl is refused', async () => {
  writeFileSync(join(place.path, 'kubectl'), '#!/bin/sh\nexec cat /dev/zero\n', { mode: 0o755 });
  const { code, text } = await capped('unset ETCDCTL_ENDPOINTS; etcdctl --kube-pod=kube-system/etcd get k');
  expect({ isOk: code === 0, text }).toEqual({ isOk: false, text: expect.stringContaining('larger than 64 MiB') });
});

it.each([
  [64 * MIB, 'did not print valid JSON'],
  [64 * MIB + 1, 'larger than 64 MiB'],
])('kubectl output of %i bytes gives the message: %s', async (bytes, message) => {
  writeFileSync(join(place.path, 'kubectl'), `#!/bin/sh\nexec head -c ${bytes} /dev/zero\n`, { mode: 0o755 });
  const { text } = await capped('unset ETCDCTL_ENDPOINTS; etcdctl --kube-pod=kube-system/etcd get k');
  expect(text).toContain(message);
});

it.each(['INT', 'TERM', 'HUP', 'QUIT', 'KILL'])(
  'the temporary file of a compressed snapshot is private, has no name, and does not outlive SIG%s',
  async (name) => {
    // The pipe stays open. The command runs in the foreground, because a shell makes background jobs ignore SIGINT and
    // SIGQUIT.
    const { text } = await capped(`ulimit -c 0; mkdir ${name}; rm -f pid
    copy() { find /proc/$(cat pid)/fd -lname "*/${name}/*" 2>/dev/null; }
    (gzip -c s.db; head -c 200000 /dev/urandom | gzip; until [ -s pid ] && [ -s "$(copy)" ]; do sleep 0.05; done
      stat -Lc 'mode %a, %h links' $(copy) >&2; kill -${name} $(cat pid); while kill -0 $(cat pid) 2>/dev/null; do sleep 0.05; done) |
    TMPDIR=$PWD/${name} sh -c 'echo $$ >pid; exec etcdutl snapshot status -'; echo "left: $(ls ${name})."`);
    expect(text).toMatch(/^left: \.\nmode 600, 0 links\n/);
  },
);

it('snapshot verify and snapshot get read a backup whose name and folder are not UTF-8', async () => {
  const { code, text } =
    await capped(`folder=latin1/$(printf 'M\\374nchen'); mkdir -p $folder; cp s.db $folder/$(printf '\\351').db
  etcdutl snapshot verify latin1 && etcdutl snapshot get latin1 a`);
  expect([code, text]).toEqual([0, expect.stringMatching(/ok: 1 of 1 backups sound.*\na\n1\n/)]);
});

it('the next restore removes the files of a restore that was killed', async () => {
  const { text } = await capped(`rm -f pid
  (cat s.db; head -c 100000 /dev/zero; until [ -s killed/member.restoring/snap/db ]; do sleep 0.05; done
    etcdutl snapshot restore s.db --data-dir killed 2>second; kill -KILL $(cat pid)) |
  sh -c 'echo $$ >pid; exec etcdutl snapshot restore - --data-dir killed'
  ls killed; grep -o 'another restore is running in' second; etcdutl snapshot restore s.db --data-dir killed 2>third; ls killed`);
  expect(text).toMatch(/^member\.restoring\nanother restore is running in\nmember\n/);
});

it('a snapshot on stdin can be read even if its first meta page is invalid', async () => {
  const database = readFileSync(join(place.path, 's.db')).subarray(0, -32);
  const padded = Buffer.concat([database.fill(0, 0, 4096), Buffer.alloc(128 * KIB)]);
  writeFileSync(join(place.path, 'second.db'), padded);
  expect(await capped('etcdctl snapshot get - a <second.db')).toEqual({ code: 0, text: 'a\n1\n' });
});

it('txn accepts a quoted value of 256 KiB in which every byte is escaped', async () => {
  writeFileSync(join(place.path, 'escaped'), `\nput escaped "${'\\x41'.repeat(256 * KIB)}"\n\n\n`);
  const { text } = await capped('etcdctl txn <escaped && etcdctl get escaped --print-value-only | wc -c');
  expect(text).toMatch(new RegExp(`SUCCESS.*${256 * KIB + 1}`, 's'));
});
