import { beforeEach, describe, expect, it } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';
import { itWith } from '../../../../support/skipped.ts';

let home: Home;
beforeEach(() => {
  home = new Home();
});

const get = async (options: FakeIoOptions = {}, ...argv: string[]) => {
  const env = { ...home.env, ...options.env };
  const run = await runCli(['get', 'k', ...argv], fakeClient({ kv: { range: {} } }), { ...options, env });
  return { code: run.code, err: run.err, endpoints: run.configs[0]?.endpoints };
};

const prod = { endpoints: ['prod:1'], cacert: 'ca.crt', cert: '~/client.crt' };
const text = JSON.stringify(prod, undefined, 2);
const bigEndian = (content: string): Buffer => Buffer.from(`\ufeff${content}`, 'utf16le').swap16();

describe('the file of a context', () => {
  it.each([
    ['as we write it', `${text}\n`],
    ['with a byte-order mark and CRLF', `\ufeff${text.replaceAll('\n', '\r\n')}\r\n`],
    ['in UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['in UTF-16, big-endian', bigEndian(text)],
    ['with null for what is not set', JSON.stringify({ ...prod, user: null, protected: null })],
    ['with a version that another program wrote', text.replace('{', '{"version":1.0,')],
    ['with its version as text', text.replace('{', '{"version":"1",')],
  ])('a context file is read %s', async (_how, content) => {
    home.write('prod', content);
    for (const pointer of ['prod\n', '\ufeffprod\r\n', Buffer.from('\ufeffprod\r\n', 'utf16le')]) {
      home.use(pointer);
      expect(await get()).toEqual({ code: 0, err: '', endpoints: ['prod:1'] });
    }
  });

  it('paths in a context file are relative to that file, or to the home directory', async () => {
    const path = home.write('prod', prod);
    const { configs } = await runCli(['get', 'k', '--context=prod'], fakeClient({ kv: { range: {} } }), home);
    expect(configs[0]?.tls).toMatchObject({
      caFile: path.replace('prod.json', 'ca.crt'),
      certFile: `${home.path}/client.crt`,
    });
  });

  it.each([
    ['', 'the file is empty'],
    ['{"endpoints":["a:1"]', 'invalid JSON at offset 20: '],
    ['endpoints: [a]', 'invalid JSON at offset 0: '],
    ['["a:1"]', 'the file does not contain a JSON object'],
    ['{\0}\0', 'the file is not UTF-8: it seems to be UTF-32, or UTF-16 without a byte order mark'],
    ['null', 'the file does not contain a JSON object'],
    ['{"endpoints":[]}', '"endpoints" must be a list such as '],
    ['{"endpoints":[1]}', '"endpoints" must be a list such as '],
    ['{"endpoints":{}}', '"endpoints" must be a list such as '],
    ['{"cacert":["a"]}', '"cacert" must be a string'],
    ['{"protected":"yes"}', '"protected" must be true or false'],
    ['{"insecure-skip-tls-verify":1}', '"insecure-skip-tls-verify" must be true or false'],
    ['{"version":4}', 'its version is 4, and this etcdctl supports only the versions 1, 2, 3'],
    ['{\n"cacert":"a",\n}', 'invalid JSON in line 3: a name is missing'],
    ['{"version":"4"}', 'its version is "4", and this etcdctl supports only the versions 1, 2, 3'],
  ])('a context file with %j is refused, and no other cluster is contacted', async (content, cause) => {
    const path = home.write('prod', content);
    home.use('prod');
    const { code, err, endpoints } = await get();
    expect({ code, endpoints }).toEqual({ code: 1, endpoints: undefined });
    expect(err.startsWith(`Error: ${path}: ${cause}`)).toBe(true);
    expect(err).toContain('hint: correct it, or replace it: etcdctl context add ');
    expect(await get({}, '--context=')).toMatchObject({ code: 0, endpoints: ['127.0.0.1:2379'] });
  });

  it('a context file must belong to the user, to root, or to the caller of sudo', async () => {
    const path = home.write('prod', prod);
    home.use('prod');
    const owner = process.geteuid?.() ?? 0;
    expect(await get({ userId: owner })).toMatchObject({ code: 0 });
    // The file belongs to the user who runs the tests. If that is root, any user may use the file.
    const other = await get({ userId: owner + 1 });
    if (owner === 0) expect(other).toMatchObject({ code: 0 });
    else expect(other.err).toContain(`${path}: it belongs to another user`);
  });

  itWith('root')('a context file of another user is refused', async () => {
    const path = home.write('prod', prod);
    home.use('prod');
    const { chownSync } = await import('node:fs');
    chownSync(path, 1234, 1234);
    expect(await get()).toMatchObject({ code: 1, endpoints: undefined });
    expect((await get()).err).toContain(`Error: ${path}: it belongs to another user\n`);
    expect(await get({ env: { SUDO_UID: '1234' } })).toMatchObject({ code: 0 });
    expect(await get({ userId: 1234 })).toMatchObject({ code: 0 });
    expect(await get({ userId: 77, env: { SUDO_UID: '1234' } })).toMatchObject({ code: 1 });
  });

  it.each([
    [{ user: 'a', password: 'secret' }, 0o640, 1],
    [{ user: 'a:secret' }, 0o604, 1],
    [{ 'auth-jwt-token': 'secret' }, 0o644, 1],
    [{ user: 'a', password: 'secret' }, 0o600, 0],
    [{ cacert: 'a' }, 0o644, 0],
  ])('a context file with %j and mode %o gives exit code %i', async (fields, mode, code) => {
    const path = home.write('prod', { endpoints: ['prod:1'], ...fields }, mode);
    home.use('prod');
    const run = await get();
    expect(run.code).toBe(code);
    expect(run.err).not.toContain('secret');
    if (code === 1)
      expect(run.err).toContain(`it holds a password, and others can read it\n  hint: chmod 600 '${path}'\n`);
  });

  it('a context file with an unknown key is used, with a warning on a terminal', async () => {
    const path = home.write('prod', { ...prod, 'ca-cert': 'x', colour: 'red' });
    home.use('prod');
    expect(await get()).toMatchObject({ code: 0, err: '' });
    expect((await get({ tty: true })).err).toBe(
      `Warning: ${path}: the unknown key "ca-cert" is ignored: did you mean "cacert"?\n` +
        `Warning: ${path}: the unknown key "colour" is ignored\n`,
    );
  });

  it('a command fails if the file of the current context is missing', async () => {
    home.write('other', prod);
    home.use('prod');
    expect(await get()).toEqual({
      code: 1,
      endpoints: undefined,
      err: 'Error: there is no context prod\n  available contexts: other\n  the missing context is set as the current context; to select another: etcdctl context use NAME\n',
    });
  });

  it.each(['../x', '.x', 'a/b', 'a b', 'é', '-x'])('the context name %j is refused', async (name) => {
    expect(await get({}, `--context=${name}`)).toMatchObject({ code: 128, endpoints: undefined });
  });
});

describe('without a place for contexts', () => {
  it.each([
    {},
    { HOME: '' },
    { HOME: '/no-such-path' },
    { HOME: '/dev/null' },
    { HOME: '/x', XDG_CONFIG_HOME: 'relative' },
  ])('without a contexts folder (%j), commands silently use the default endpoint', async (env) => {
    const { code, err, configs } = await runCli(['get', 'k'], fakeClient({ kv: { range: {} } }), { env, tty: true });
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(configs[0]?.endpoints).toEqual(['127.0.0.1:2379']);
  });

  it('a command that needs a context fails if neither HOME nor XDG_CONFIG_HOME is set', async () => {
    const message = 'Error: cannot locate the contexts folder: neither HOME nor XDG_CONFIG_HOME is set\n';
    for (const argv of [
      ['get', 'k', '--context=x'],
      ['context', 'ls'],
      ['context', 'add', 'x', '--endpoints=a'],
    ]) {
      expect(await runCli(argv, undefined)).toMatchObject({ code: 1, err: message });
    }
  });

  it('XDG_CONFIG_HOME takes precedence over HOME for the contexts folder', async () => {
    home.write('prod', prod);
    home.use('prod');
    const env = { HOME: '/no-such-path', XDG_CONFIG_HOME: `${home.path}/.config` };
    expect(await get({ env })).toMatchObject({ code: 0, endpoints: ['prod:1'] });
  });
});
