/** Each way to select a context against each way to give endpoints, for reads, saves and writes. */
import { writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';

const OWN = '127.1.1.1:2379';
const OTHER = '127.2.2.2:2379';
const DEFAULT = '127.0.0.1:2379';
const REFUSED = 'refused';

let home: Home;
beforeEach(() => {
  home = new Home();
  home.write('dev', { endpoints: [OWN] });
});

/** A word in capitals with an equals sign is a variable. */
async function run(line: string, options: FakeIoOptions = {}) {
  const words = line.split(' ').filter((word) => word !== '');
  const variables = words.filter((word) => /^[A-Z_]+=/.test(word));
  const env = { ...home.env, ...Object.fromEntries(variables.map((word) => word.split('='))) };
  const stop = () => Promise.reject(new ClientError('construction', 'stopped'));
  const argv = words
    .filter((word) => !variables.includes(word))
    .map((word) => word.replace('FILE', `${home.path}/saved.db`));
  return runCli(argv, stop, { ...options, env });
}

/** Returns the endpoints to which the command connects. */
async function targetOf(line: string, options?: FakeIoOptions): Promise<string> {
  const { code, err, configs } = await run(line, options);
  if (code === 1 && configs.length === 0 && err.includes('not in the context dev: nothing was done')) return REFUSED;
  return [...new Set(configs.flatMap(({ endpoints }) => endpoints))].join() || err;
}

const SELECTIONS = ['--context=dev', 'ETCDCTL_CONTEXT=dev', 'the current context', '--context='];
const BOTH = `${OWN},${OTHER}`;
/** A write is refused, and a read or a save goes to the default endpoint. */
const NO_WRITE = 'no write';
/** The same at a shell. A script's write goes to the default endpoint. */
const NO_TYPED_WRITE = 'no typed write';

/** The settings, and the target for each of the selections. */
const TABLE: [string, string[]][] = [
  ['', [OWN, OWN, OWN, DEFAULT]],
  [`--endpoints=${OWN}`, [OWN, OWN, OWN, OWN]],
  [`--endpoints=${BOTH}`, [BOTH, BOTH, BOTH, BOTH]],
  [`--endpoints=${OTHER}`, [REFUSED, REFUSED, OTHER, OTHER]],
  [`--only-endpoints=${OTHER}`, [OTHER, OTHER, OTHER, OTHER]],
  [`--endpoints=${OTHER} --only-endpoints=${OWN}`, [OWN, OWN, OWN, OWN]],
  [`ETCDCTL_ENDPOINTS=${OTHER}`, [OWN, REFUSED, OTHER, OTHER]],
  [`ETCDCTL_ONLY_ENDPOINTS=${OTHER}`, [REFUSED, REFUSED, OTHER, OTHER]],
  ['--cacert=ca', [OWN, REFUSED, NO_TYPED_WRITE, DEFAULT]],
  ['--cacert=ca --user=a:b', [OWN, REFUSED, NO_TYPED_WRITE, DEFAULT]],
  ['--user=a:b', [OWN, REFUSED, NO_WRITE, DEFAULT]],
  ['ETCDCTL_USER=a ETCDCTL_PASSWORD=b', [OWN, REFUSED, NO_WRITE, DEFAULT]],
];

const COMMANDS = { read: 'get k', save: 'snapshot save FILE', write: 'put k v' };

describe.each(SELECTIONS.map((selection, column) => ({ selection, column })))('$selection', ({ selection, column }) => {
  it.each(TABLE)(`with ${selection} and the settings "%s", each command has its target`, async (settings, targets) => {
    if (!selection.includes('=') || selection === '--context=') home.use('dev');
    const target = targets[column]!;
    for (const [use, command] of Object.entries(COMMANDS)) {
      const expected = [NO_WRITE, NO_TYPED_WRITE].includes(target) ? (use === 'write' ? REFUSED : DEFAULT) : target;
      const line = `${selection.includes('=') ? selection : ''} ${settings} ${command}`;
      expect(await targetOf(line), `${use} in a script`).toBe(target === NO_TYPED_WRITE ? DEFAULT : expected);
      expect(await targetOf(line, { tty: true }), `${use} on a terminal`).toBe(expected);
    }
  });
});

describe('a named context', () => {
  it.each([
    `--context=dev --endpoints=${OWN} --endpoints=${OTHER} endpoint health`,
    '--context=dev --discovery-srv=example.invalid get k',
    '--context=dev --kube-pod=kube-system/etcd-a get k',
    `--context=dev --endpoints=${OTHER} ls`,
    `--context=dev --endpoints=${OTHER} doctor`,
    `ETCDCTL_API=2 ETCDCTL_CONTEXT=dev --endpoints=http://${OTHER} mkdir /a`,
    `--endpoints=${OTHER} context use dev`,
  ])('"%s" is refused, because its target has nothing in common with the context', async (line) => {
    expect(await targetOf(line)).toBe(REFUSED);
  });

  it('an endpoint behind a pod is not in common with the same address on this machine', async () => {
    home.write('dev', { endpoints: [OWN], 'kube-pod': 'kube-system/etcd-a' });
    expect(await targetOf(`ETCDCTL_CONTEXT=dev --endpoints=${OWN} get k`)).toBe(REFUSED);
  });

  it('the refusal names the flags with which the user can go on', async () => {
    const { err } = await run(`--context=dev --endpoints=${OTHER} del /app/ --prefix`);
    expect(err).toMatch(/^Error: --endpoints is set, so the command would go to 127\.2\.2\.2:2379, /);
    expect(err).toMatch(/--only-endpoints=URL\n.*--context=""/);
  });

  it('the refusal names ETCDCTL_ONLY_ENDPOINTS if that variable has chosen the target', async () => {
    const { err } = await run(`ETCDCTL_ONLY_ENDPOINTS=${OTHER} --context=dev get k`);
    expect(err).toMatch(/^Error: ETCDCTL_ONLY_ENDPOINTS is set, so/);
  });

  it('a context without endpoints gives its credentials to the given endpoints', async () => {
    home.write('dev', { user: 'admin', password: 'secret' });
    const { configs } = await run(`--context=dev --endpoints=${OTHER} put k v`);
    expect(configs).toMatchObject([{ endpoints: [OTHER], user: { name: 'admin' } }]);
  });

  it('a command warns about the endpoints of an alias that are not in the context', async () => {
    const { err } = await run(`--context=dev --endpoints=${BOTH} get k`);
    expect(err).toContain(`Warning: reading from ${OTHER}, which is not in the context dev: --endpoints is set\n`);
  });

  it('a context that does not exist is an error, although the endpoints replace it', async () => {
    const { code, configs } = await run(`ETCDCTL_CONTEXT=gone --endpoints=${OTHER} put k v`);
    expect([code === 0, configs]).toEqual([false, []]);
  });

  it('context use accepts an alias that shares an endpoint with the context', async () => {
    expect(await run(`--endpoints=${BOTH} context use dev`)).toMatchObject({ code: 0 });
    expect(await targetOf('get k')).toBe(OWN);
  });
});

describe('a write with only a user', () => {
  it('the refusal names the current context, and the flag for no context', async () => {
    home.use('dev');
    expect((await run('--user=a:b put k v')).err).toMatch(/--context=dev .*\n.*--context=""/);
  });

  it('the write goes on in an account without a current context', async () => {
    expect(await targetOf('--user=a:b put k v')).toBe(DEFAULT);
  });

  it("the write goes on if the current context's endpoint is the default endpoint", async () => {
    home.write('dev', { endpoints: ['http://localhost:2379'] });
    home.use('dev');
    expect(await targetOf('--user=a:b put k v')).toBe(DEFAULT);
  });
});

describe('a check with a login and no endpoint, while a context is current', () => {
  beforeEach(() => {
    home.use('dev');
    writeFileSync(`${home.path}/saved.db`, 'k: v\n');
  });
  const LOGINS = ['--user=a:b', 'ETCDCTL_USER=a:b', 'ETCDCTL_USER=a:b ETCDCTL_CACERT=ca', '--auth-jwt-token=t'];
  const CHECKS = [
    'endpoint health --quorum',
    'endpoint health --exit-codes',
    'doctor',
    'import FILE --dry-run --exit-code',
    `export --compare-endpoints=${OTHER}`,
  ];

  it.each(CHECKS)('"%s" is refused with each kind of login', async (check) => {
    for (const login of LOGINS) expect(await targetOf(`${login} ${check}`), login).toBe(REFUSED);
  });

  // doctor would try the other ports of the default endpoint's host.
  it.each(CHECKS.filter((check) => check !== 'doctor'))(
    '"%s" goes on with certificates alone, with an endpoint, and without a context',
    async (check) => {
      expect(await targetOf(`--cacert=ca ${check}`)).toContain(DEFAULT);
      expect(await targetOf(`--user=a:b --endpoints=${OWN} ${check}`)).toContain(OWN);
      expect(await targetOf(`--user=a:b --context= ${check}`)).toContain(DEFAULT);
    },
  );

  it.each([
    'endpoint health',
    'endpoint health --cluster',
    'endpoint status',
    'snapshot save FILE --compress',
    'export',
  ])('"%s" still goes to the default endpoint with a login', async (line) =>
    expect(await targetOf(`ETCDCTL_USER=a:b ${line}`)).toBe(DEFAULT),
  );

  it.each(['doctor --log FILE', 'doctor --local --local-root=FILE'])(
    '"%s" is not refused for a login',
    async (line) => {
      expect((await run(`ETCDCTL_USER=a:b ${line}`)).err).not.toContain('not in the context');
    },
  );

  it('a check follows ETCDCTL_CONTEXT with the login of its user', async () => {
    home.write('dev', { endpoints: [OWN], user: 'a' });
    expect(await targetOf('ETCDCTL_CONTEXT=dev ETCDCTL_USER=a:b endpoint health --quorum')).toBe(OWN);
  });

  it("a check goes on if the context's endpoint is the default endpoint", async () => {
    home.write('dev', { endpoints: [DEFAULT] });
    expect(await targetOf('ETCDCTL_USER=a:b endpoint health --quorum')).toBe(DEFAULT);
  });
});

describe('the hint for an exported login', () => {
  /** Adds the flags of the first hint to a refused put. */
  async function followHint(context: object, variables = 'ETCDCTL_USER=a ETCDCTL_PASSWORD=secret') {
    home.write('dev', { endpoints: [OWN], ...context });
    home.use('dev');
    const { err } = await run(`${variables} put k v`);
    expect(err).not.toContain('secret');
    const flags = /hint: add (.*?) to use/.exec(err)![1]!;
    return { flags, configs: (await run(`${variables} put k v ${flags}`)).configs };
  }

  it.each([[{}], [{ user: 'a' }], [{ cacert: '/ca' }]])(
    'with the context %j, the hint keeps the login',
    async (context) => {
      const { configs } = await followHint(context);
      expect(configs).toMatchObject([{ endpoints: [OWN], user: { name: 'a', password: 'secret' } }]);
      expect(configs[0]?.tls?.caFile).toBe(Object(context).cacert);
    },
  );

  it('the hint overrides the variable of another endpoint', async () => {
    const variables = 'ETCDCTL_CONTEXT=dev ETCDCTL_ENDPOINTS=127.0.0.9:1 ETCDCTL_USER=a:secret';
    expect((await followHint({}, variables)).flags).toBe('--context=dev --user=a');
  });

  it("the hint does not lead around a context's protection", async () => {
    expect((await followHint({ protected: true }, 'ETCDCTL_USER=a:secret')).flags).toBe('--context=dev --user=a');
  });
});
