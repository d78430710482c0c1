import { describe, expect, it } from 'vitest';
import type { MemberDefinition } from '../../../../src/host/machine/definition/definition.ts';
import { readDefinition } from '../../../../src/host/machine/supervisors/registry.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { givenValueOf } from '../../../../src/host/machine/facts/index.ts';

const written = ({ settings }: MemberDefinition): string[] => settings.map(({ name, value }) => `${name}=${value}`);

function read(text: string | Buffer, others: Readonly<Record<string, string>> = {}) {
  const root = new NodeRoot(others);
  return { root, definition: readDefinition(root.put('/etc/etcd.service', text), root.path) };
}

const pod = (container: object, volumes: readonly object[] = []): string =>
  JSON.stringify({ kind: 'Pod', spec: { containers: [{ name: 'etcd', ...container }], volumes } });

describe('a static pod', () => {
  it("a static pod's flags and variables are read in all forms, with paths translated to the node", () => {
    const { root, definition } = read(
      pod(
        {
          command: ['/usr/local/bin/etcd', '--data-dir', '/data/$(NAME)', '-enable-v2'],
          args: ['--name=$(POD)'],
          env: [
            { name: 'NAME', value: 'main' },
            { name: 'POD', valueFrom: {} },
            { name: 'ETCD_SNAPSHOT_COUNT', value: '5' },
          ],
          volumeMounts: [{ name: 'data', mountPath: '/data/' }],
        },
        [{ name: 'data', hostPath: { path: '/mnt/disk' } }],
      ),
    );
    expect(written(definition)).toEqual([
      '--data-dir=/data/main',
      '--enable-v2=true',
      '--name=undefined',
      'ETCD_SNAPSHOT_COUNT=5',
    ]);
    expect(definition.dataDir).toBe(root.at('/mnt/disk/main'));
    expect(definition.pathOf('/database')).toBe(root.at('/database'));
    expect(definition.gaps).toEqual([]);
  });

  it("a static pod's shell script is parsed, not run", () => {
    const script = `etcdctl member list || true
      ETCD_INITIAL_CLUSTER=$(discover --data-dir=/other)
      export ETCD_INITIAL_CLUSTER
      export ETCD_NAME=\${NODE}
      exec nice -n -19 ionice -c2 -n0 etcd \\
        --listen-client-urls=https://[::]:2379,unixs://\${IP}:0 $MORE || mv a b`;
    const env = Object.entries({ NODE: 'm1', IP: '10.0.0.1' }).map(([name, value]) => ({ name, value }));
    const { definition } = read(pod({ command: ['/bin/sh', '-c', script], env }));
    expect(written(definition)).toEqual([
      '--listen-client-urls=https://[::]:2379,unixs://10.0.0.1:0',
      'ETCD_INITIAL_CLUSTER=undefined',
      'ETCD_NAME=m1',
    ]);
    expect(definition.gaps).toEqual([expect.stringContaining('arguments that are known only when etcd starts')]);
  });

  it("a static pod's configuration file overrides its flags", () => {
    const config = 'name: 007\nquota-backend-bytes: 9007199254740993\npeer-transport-security:\n  cert-file: /p.crt\n';
    const { root, definition } = read(pod({ command: ['etcd', '--config-file=/config', '--data-dir=/ignored'] }), {
      '/config': config,
    });
    expect(definition.settings.at(-1)).toEqual({
      kind: 'key',
      name: 'peer-transport-security.cert-file',
      flag: 'peer-cert-file',
      value: '/p.crt',
      file: root.at('/config'),
    });
    expect(givenValueOf(definition, 'quota-backend-bytes')).toBe('9007199254740993');
    expect(definition.dataDir).toBe(root.at('/007.etcd'));
  });
});

describe('a systemd unit', () => {
  it("a systemd unit's variables, environment files, arguments and drop-in files are combined", () => {
    const { root, definition } = read(
      `[Service]
Environment=DAEMON_ARGS= "ETCD_NAME=a b" ETCD_DATA_DIR=/old
EnvironmentFile=-/etc/default/%p
EnvironmentFile=-/absent
ExecStart=/usr/bin/etcd --old`,
      {
        '/etc/default/etcd': 'ETCD_DATA_DIR="/new"\nDAEMON_ARGS="--debug --log-output stderr"\n',
        '/etc/etcd.service.d/a.conf': '[Service]\nExecStart=\nExecStart=/usr/bin/etcd \\\n# no\n  $DAEMON_ARGS\n',
        '/etc/etcd.service.d/a.conf.bak': '[Service]\nEnvironment=ETCD_NAME=backup\n',
      },
    );
    expect(written(definition)).toEqual(['--debug=true', '--log-output=stderr', 'ETCD_NAME=a b', 'ETCD_DATA_DIR=/new']);
    expect(definition.settings[0]?.file).toBe(root.at('/etc/default/etcd'));
  });

  it('a systemd unit may start etcd through a shell', () => {
    const { root, definition } = read(String.raw`[Service]
WorkingDirectory=/var/lib/etcd/
Environment=ETCD_NAME=m1
ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd --name=\"${'$'}{ETCD_NAME}\""`);
    expect(written(definition)).toEqual(['--name=m1', 'ETCD_NAME=m1']);
    expect(definition.dataDir).toBe(root.at('/var/lib/etcd/m1.etcd'));
  });

  it("environment files that match a unit's pattern are read in the order of their names", () => {
    const { definition } = read(
      '[Service]\nEnvironmentFile=-/etc/e?cd/*.en[u-v]\nEnvironmentFile=-/absent/*\nExecStart=/usr/bin/etcd',
      {
        '/etc/etcd/b.env': 'ETCD_A=b',
        '/etc/etcd/a.env': 'ETCD_A=a\nETCD_B=a',
        '/etc/etcd/.c.env': 'ETCD_C=c',
        '/etc/etcd/d.env.bak': 'ETCD_D=d',
      },
    );
    expect(written(definition)).toEqual(['ETCD_A=b', 'ETCD_B=a']);
  });

  it.each([
    ['[a-Z]*', [], 'has a reversed range'],
    ['[z-0a]*', ['ETCD_A=a'], 'has a reversed range'],
    ['a'.repeat(256), [], 'its path is too long'],
    [`${'*a'.repeat(30)}*b`, [], undefined],
    ['*a*1*.e?v', ['ETCD_A=a'], undefined],
    ['*.env\0b', ['ETCD_A=a'], undefined],
  ])('an odd pattern of EnvironmentFile= leaves the rest of the unit readable (%#)', (pattern, variables, warning) => {
    const { definition } = read(`[Service]\nEnvironmentFile=-/env/${pattern}\nExecStart=etcd --name=m`, {
      [`/env/${'a'.repeat(100)}1.env`]: 'ETCD_A=a',
    });
    expect(written(definition)).toEqual(['--name=m', ...variables]);
    expect(definition.warnings).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
  });

  it('the systemd unit reader drops variables listed in UnsetEnvironment, and ignores lines that start with export', () => {
    const { definition } = read(
      '[Service]\nUnsetEnvironment=ETCD_A ETCD_B=1 ETCD_C=2\nEnvironmentFile=/env\nExecStart=/usr/bin/etcd',
      { '/env': 'ETCD_A=1\nETCD_B=1\nETCD_C=1\nexport ETCD_D=1\n' },
    );
    expect(written(definition)).toEqual(['ETCD_C=1']);
  });

  it("a systemd unit's settings are marked incomplete if its EnvironmentFile path has a specifier that cannot be resolved", () => {
    const { definition } = read('[Service]\nEnvironmentFile=-/etc/%m.env\nExecStart=/usr/bin/etcd');
    expect(definition.gaps).toEqual([expect.stringContaining('an environment file whose name')]);
  });

  it('drop-in files in /etc apply to a systemd unit in /lib', () => {
    const root = new NodeRoot({ '/etc/systemd/system/etcd.service.d/a.conf': '[Service]\nEnvironment=ETCD_A=1' });
    const file = root.put('/lib/systemd/system/etcd.service', '[Service]\nExecStart=/usr/bin/etcd');
    expect(written(readDefinition(file, root.path))).toEqual(['ETCD_A=1']);
  });

  it("a systemd unit's settings are marked incomplete if the unit starts etcd through another program", () => {
    expect(read('[Service]\nExecStart=/opt/start.sh\n').definition.gaps).toHaveLength(1);
  });
});

describe('an environment file that a unit names', () => {
  function readByUnit(content: string | Buffer, systemd = 252, prefix = '-') {
    const root = new NodeRoot({ '/env': content });
    if (systemd > 0) root.put(`/usr/lib/x86_64-linux-gnu/systemd/libsystemd-shared-${systemd}.so`);
    const unit = `[Service]\nEnvironmentFile=${prefix}/env\nExecStart=/usr/bin/etcd`;
    return readDefinition(root.put('/etcd.service', unit), root.path);
  }

  it.each([
    ["ETCD_A='a' \"b\" c 'd'\r\nETCD_B = b#c", ["ETCD_A=abc 'd'", 'ETCD_B=b#c']],
    ['ETCD_A="\\a\\"\\$"\nETCD_B=b\\\n c\\  ', ['ETCD_A=\\a"$', 'ETCD_B=b c ']],
    [Buffer.from('# f\u00fcr\nETCD_A=a', 'latin1'), ['ETCD_A=a']],
  ])('the environment file %j gives the values that systemd gives', (content, expected) => {
    const definition = readByUnit(content);
    expect([written(definition), definition.warnings]).toEqual([expected, []]);
  });

  it.each([
    ['ETCD_A="a" # fast disk \n', ['ETCD_A=a# fast disk'], 'takes the comment after ETCD_A'],
    ['ETCD_A=a # fast disk', ['ETCD_A=a # fast disk'], 'takes the comment after ETCD_A'],
    ['\ufeffETCD_A=a\nETCD_B=b', ['ETCD_B=b'], 'begins with a byte order mark'],
    ['ETCD_A="a\nETCD_B=b', ['ETCD_A=a\nETCD_B=b'], 'has an unclosed quote'],
    [Buffer.from('ETCD_A=a\nETCD_B=f\u00fcr', 'latin1'), [], 'is not UTF-8 text'],
    [Buffer.from('\ufeffETCD_A=a', 'utf16le'), [], 'is not UTF-8 text'],
  ])('a setting that systemd loses or misreads gets a warning (%#)', (content, expected, warning) => {
    const definition = readByUnit(content);
    expect([written(definition), definition.warnings]).toEqual([expected, [expect.stringContaining(warning)]]);
  });

  it('a required environment file that systemd refuses is an error', () => {
    expect(() => readByUnit(Buffer.from('ETCD_A=\u00fc', 'latin1'), 252, '')).toThrow('is not UTF-8 text');
  });

  it.each([
    ['252', ['ETCD_A=a', 'ETCD_B=1']],
    ['254', ['ETCD_A=a', 'ETCD_B=2']],
    ['of an unknown version', ['ETCD_A=a', 'ETCD_B=undefined']],
  ])('a backslash after a comment is read as systemd %s reads it', (version, expected) => {
    expect(written(readByUnit('ETCD_A=a\nETCD_B=1\n# old \\\nETCD_B=2\n', Number(version)))).toEqual(expected);
  });
});

describe('an environment file', () => {
  const text = `# it's a comment\nETCD_A=a#b \n; ETCD_B=1\n export ETCD_C = 'c d' \nETCD_D="x,\\\ny"\nETCD_E=\nETCD_F=$(reboot)\n`;

  it.each([
    ['UTF-8', Buffer.from(text)],
    ['CRLF and a BOM', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['a Latin-1 comment', Buffer.from(`# f\u00fcr\n${text}`, 'latin1')],
  ])('an environment file with %s is read', (_, bytes) => {
    expect(written(read(bytes).definition)).toEqual(['ETCD_A=a#b', 'ETCD_C=c d', 'ETCD_D=x,y', 'ETCD_F=$(reboot)']);
  });
});

describe('a file that cannot be used', () => {
  it.each([
    ['ETCD_ROOT_PASSWORD="hunter2\n', 'the value of ETCD_ROOT_PASSWORD has an unclosed quote'],
    ['name: a\npassword: [hunter2\n', 'invalid YAML in line 3'],
    [
      pod({ env: Array.from({ length: 40 }, () => ({ name: 'A', value: '$(A)$(A)' })) }),
      'the text of the expanded variables is larger than 1 MiB',
    ],
    [
      `[Service]\nEnvironment=A=${'a'.repeat(2000)}\nExecStart=etcd${' $A'.repeat(600)}`,
      'variables is larger than 1 MiB',
    ],
    [`[Service]\n${'EnvironmentFile=/e\n'.repeat(257)}`, 'more than 256 environment files'],
    [pod({ command: ['sh', '-c', 'a'.repeat(65_537)] }), 'the script of sh -c is larger than 64 KiB'],
    [`[Service]\nExecStart=etcd --data-dir=${'/a'.repeat(2048)}`, 'file name too long'],
    [`name: &a ${'a'.repeat(3000)}\nb: [${'*a,'.repeat(700)}]`, 'with its aliases expanded is larger than 2 MiB'],
    ['name: &a [*a]', 'deeper than 500 levels'],
    [`name: ${'['.repeat(101)}`, 'deeper than 100 levels in line 1'],
    ['hunter2', 'or configuration file of an etcd member'],
    [pod({ command: ['etcd', 'grpc-proxy', 'start'] }), 'or configuration file of an etcd member'],
  ])('an invalid member definition is refused without quoting its content (%#)', (text, message) => {
    expect(() => read(text, { '/e': '' })).toThrow(message);
    expect(() => read(text)).not.toThrow('hunter2');
  });
});
