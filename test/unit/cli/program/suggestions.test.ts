import { describe, expect, it } from 'vitest';
import { runOffline } from '../../../support/cli.ts';

async function run(line: string): ReturnType<typeof runOffline> {
  const [tool, ...argv] = line.split(' ');
  return runOffline(tool === 'etcdutl' ? 'etcdutl' : 'etcdctl', argv);
}

describe('an unknown command', () => {
  it.each([
    ['etcdctl status', 'endpoint status', 'doctor', 'snapshot status'],
    ['etcdctl certs', 'doctor --only=certificates'],
    ['etcdctl context current', 'show'],
    ['etcdctl health', 'endpoint health', 'doctor'],
    ['etcdctl delete k', 'del'],
    ['etcdctl undo', 'rollback', 'history', 'snapshot history'],
    ['etcdctl restore', 'snapshot restore', 'rollback'],
    ['etcdctl Backup', 'snapshot save'],
    ['etcdctl SET k v', 'put'],
    ['etcdctl help write', 'put'],
    ['etcdctl hashkv', 'endpoint hashkv'],
    ['etcdctl GET k', 'del', 'get', 'grep', 'put'],
    ['etcdctl member delete m1', 'remove'],
    ['etcdctl user rm alice', 'delete'],
    ['etcdctl lease create 5', 'grant'],
    ['etcdctl snapshot backup', 'save'],
    ['etcdutl status', 'snapshot status', 'inspect'],
    ['etcdutl restore', 'snapshot restore', 'salvage'],
  ])('the unknown command %s gets the intended command as a suggestion', async (line, ...suggested) => {
    const { code, out, err } = await run(line);
    expect({ code, out, suggested: err.match(/(?<=^\t).*/gm) }).toEqual({ code: 1, out: '', suggested });
  });

  it.each([
    ['etcdctl set k v', 'etcdctl put KEY VALUE'],
    ['etcdctl backup', 'etcdctl snapshot save FILE'],
  ])(
    'the error for the v2 command %s suggests the equivalent v3 command, and never suggests del',
    async (line, form) => {
      const { err } = await run(line);
      expect(err).toContain(form);
      expect(err).not.toMatch(/\bdel\b/);
    },
  );
});

describe('an unknown flag', () => {
  it.each([
    ['etcdctl get k --rve=3', 'rev'],
    ['etcdctl get k --revision=3', 'rev'],
    ['etcdctl get k --keys', 'keys-only'],
    ['etcdctl get k --value-only', 'print-value-only'],
    ['etcdctl get k -prefix', 'prefix'],
    ['etcdctl get k -hex', 'hex'],
    ['etcdctl get k --json', 'write-out'],
    ['etcdctl get k --hlep', 'help'],
    ['etcdctl --ca-cert=ca.crt member list', 'cacert'],
    ['etcdctl endpoint health --clutser', 'cluster'],
    ['etcdctl --verison', 'version'],
    ['etcdutl snapshot restore f --datadir=d', 'data-dir'],
  ])('the unknown flag in %s gets the closest flag as a suggestion', async (line, flag) => {
    const { code, err } = await run(line);
    expect({ code, hint: err.split('\n')[1] }).toEqual({ code: 1, hint: `  did you mean --${flag}?` });
  });

  it.each([
    ['etcdctl get -5', '  hint: write -- before an argument that begins with -'],
    ['etcdctl sandbox etcdctl get k --prefix', expect.stringContaining('write -- before that command')],
    ['etcdctl lock name ls -l', expect.stringContaining('write -- before that command')],
    ['etcdctl get k --bogus', 'Usage:'],
  ])('the error for %s suggests the separator "--" only if that would help', async (line, second) => {
    expect((await run(line)).err.split('\n')[1]).toEqual(second);
  });

  it.each([
    ['endpoint health --timeout 30s', true],
    ['--timeout=30s endpoint health', true],
    ['endpoint health --retries=3', true],
    ['member promote 1 --timeout=1m', true],
    ['get k --timeout=1s', false],
  ])('the error for %s names --wait if the command can wait', async (line, canWait) => {
    const { code, err } = await run(`etcdctl ${line}`);
    expect(err).toMatch(/^Error: unknown flag: --\w+\n/);
    expect([code, err.includes('hint: --wait=DURATION')]).toEqual([1, canWait]);
  });

  it.each(['etcdctl get k --bogus', 'etcdctl put k -xyz'])(
    'the unknown flag in %s gets no suggestion, because no flag is close',
    async (line) => {
      expect((await run(line)).err).not.toContain('did you mean');
    },
  );
});

it.each([
  ['etcdctl --version', 'etcdctl version'],
  ['etcdctl --endpoints=127.0.0.1:1 --cacert no-such-file --version', 'etcdctl version'],
  ['etcdctl --version -w json', 'etcdctl version -w json'],
  ['etcdutl --version', 'etcdutl version'],
])('%s prints the same as %s', async (flag, command) => {
  const { out } = await run(command);
  expect(out).toContain('3.7');
  expect(await run(flag)).toMatchObject({ code: 0, out, err: '' });
});
