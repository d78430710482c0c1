import { describe, expect, it } from 'vitest';
import { readPastedText } from '../../../../../src/cli/connection/pasted/pasted-text.ts';
import { pastedConnection, pastedForms } from '../../../../support/pasted-forms.ts';
import { printedAs } from '../../../../support/advice.ts';

const read = (text: string | Buffer, env = {}) => readPastedText(Buffer.from(text), env);
const connection = (text: string | Buffer, env = {}) => read(text, env).connection;

const three = { endpoints: ['a:2379', 'b:2379', 'c:2379'], cacert: 'ca.pem', cert: 'admin.pem', key: 'admin-key.pem' };
const flags = '--key=admin-key.pem --cert=admin.pem --cacert=ca.pem --endpoints=a:2379,b:2379,c:2379';
const variables = `ETCDCTL_KEY=admin-key.pem ETCDCTL_CERT=admin.pem ETCDCTL_CACERT=ca.pem ETCDCTL_ENDPOINTS=a:2379,b:2379,c:2379`;

describe('a pasted text', () => {
  it.each([
    ['an alias that exports', `alias etcdctl="export ETCDCTL_API=3; etcdctl ${flags}"`],
    ['what `alias` prints', `alias etcdctl='export ETCDCTL_API=3; etcdctl ${flags}'\n`],
    ['an alias of fish', `alias etcdctl 'etcdctl ${flags}'`],
    ['an alias with a dash in its name', `alias etcd-prod='sudo ETCDCTL_API=3 /usr/local/bin/etcdctl ${flags}'`],
    ['a function', `etcdctl() {\n  command etcdctl ${flags} "$@"\n}`],
    ['a command line', `$ ETCDCTL_API=3 etcdctl ${flags} endpoint health --cluster`],
    ['a command line in parts', `etcdctl member list \\\n  ${flags.replaceAll(' --', ' \\\n  --')}`],
    ['flags apart from their values', `etcdctl ${flags.replaceAll('=', ' ')}`],
    [
      'the flags of the v2 API',
      `etcdctl --key-file admin-key.pem --cert-file admin.pem --ca-file ca.pem --endpoint a:2379,b:2379,c:2379`,
    ],
    ['export lines', variables.replaceAll('ETCDCTL', '\nexport ETCDCTL')],
    ['variables before the command', `sudo ${variables} etcdctl check perf`],
    [
      'exported names of the v2 API',
      `export ETCDCTL_KEY_FILE='admin-key.pem' ETCDCTL_CERT_FILE=admin.pem ETCDCTL_CA_FILE=ca.pem ETCDCTL_ENDPOINTS="a:2379,b:2379,c:2379"`,
    ],
    [
      'variables within',
      `D=admin; export H=a\nalias e="etcdctl --key=$D-key.pem --cert=\${D}.pem --cacert=\${C:-ca}.pem --endpoints=$H:2379,b:2379,c:2379"`,
    ],
    [
      'comments and other lines',
      `# etcd #1\nset -o vi\nalias ll='ls -l' # list\nalias etcdctl='etcdctl ${flags}'\nexport PATH=$PATH:/opt`,
    ],
    ['typographic quotes and dashes', `alias etcdctl=“etcdctl\u00a0${flags.replaceAll('--', '–')}”`],
    ['a space after a backslash', `etcdctl \\ \t\n ${flags}`],
    ['joined lines', `etcdctl \\  ${flags.replaceAll(' ', ' \\ ')}`],
    ['prompts', `root@m1:~# export ${variables}\n[root@m1 ~]# etcdctl \\\n> get a`],
    ['Markdown', `\`\`\`bash\n  $ etcdctl\u200b ${flags}\n\`\`\``],
    ['an environment file', variables.replaceAll(' ', '\r')],
    ['a prompt in brackets', `[root@m1 ~]# export ${variables}`],
    ['versions in the name', `etcdctl3 ${flags}; etcdctl-v3.5 ${flags}`],
    ['typographic single quotes', `alias e=‘etcdctl ${flags.replaceAll('--', '––')}’`],
    ['a Dockerfile', `ENV ${variables}`],
    ['sudo -E', `export ${variables}; sudo -E /opt/etcdctl-v3.5 get a`],
    ['a line of curl', `curl --cacert x; etcdctl version; etcdctl.exe ${flags}`],
    ['both names of a variable', `export ETCDCTL_CA_FILE=old ${variables}`],
    ['flags beside variables', `ETCDCTL_CACERT=other etcdctl ${flags}`],
    ['a copy from Windows', Buffer.from(`\ufeffalias etcdctl="etcdctl ${flags}"\r\n`, 'utf16le')],
  ])('the connection is read from pasted text: %s', (_what, text) => {
    expect({ ...read(text), otherProgram: undefined }).toEqual({ connection: three, left: [] });
  });

  it.each(pastedForms)('pasted text is interpreted as bash would interpret it: %s', (...[, text = '']) => {
    expect(read(text)).toMatchObject({ connection: pastedConnection, left: [] });
  });

  it.each([
    [`sudo docker exec -e ${variables.replaceAll(' ', ' --env=')} etcd etcdctl`, 'docker'],
    [`docker run --name etcdctl -e${variables.replaceAll(' ', ' -e=')} image etcdctl`, 'docker'],
    [`ssh $NODE 'kubectl exec p -- etcdctl get a' ${flags}`, 'ssh'],
    [`kubectl run p -- etcdctl ${flags}`, 'kubectl'],
    [`watch -n1 'etcdctl get a' ${flags}`, 'watch'],
    [`proxychains etcdctl ${flags}`, 'proxychains'],
  ])('the wrapper program is recognized in the pasted command %s', (command, wrapper) => {
    expect(read(command)).toEqual({ connection: three, left: [], wrapper, otherProgram: wrapper });
    expect(read(`alias etcdctl="${command}"`)).toEqual({ connection: three, left: [], wrapper, otherProgram: wrapper });
  });

  it.each([
    ['kubectl exec -it -n ns pod/p -- etcdctl', { pod: 'p', namespace: 'ns' }],
    [
      `sudo kubectl --context c --kubeconfig=/k exec p -cetcd -- sh -c 'etcdctl get a'`,
      { pod: 'p', context: 'c', kubeconfig: '/k', container: 'etcd' },
    ],
    [
      'KUBECONFIG=/k /bin/kubectl exec --stdin --tty p --namespace ns --container etcdctl -- etcdctl',
      { pod: 'p', kubeconfig: '/k', namespace: 'ns', container: 'etcdctl' },
    ],
    [`KUBECONFIG=/k; oc rsh -c etcdctl p sh -c 'etcdctl get a'`, { pod: 'p', container: 'etcdctl' }],
    [
      'kubectl --as me --token=t exec -n=ns $(hostname) -- etcdctl',
      { namespace: 'ns', unresolved: ['--as', '--token', 'pod'] },
    ],
  ])('the pod is recognized in the pasted text %s', (text, expected) => {
    expect(read(text).kubectlExec).toEqual({ unresolved: [], ...expected });
  });

  it('paths in pasted text are resolved against the directory of an earlier cd', () => {
    const text = 'cd -P /a && cd b && etcdctl --cacert=x/ca --cert=/c --key ~/k -d example';
    expect(connection(text)).toEqual({ cacert: '/a/b/x/ca', cert: '/c', key: '~/k', discoverySrv: 'example' });
  });

  it("a pasted line that starts with root's # prompt gets a hint that it is a comment", () => {
    const details = printedAs(['hint: a line that starts with # is a comment; if the # is a shell prompt, remove it']);
    expect(() => read(`\n # etcdctl ${flags}`)).toThrow(expect.objectContaining({ details }));
  });

  it.each([
    ['size', '#'.repeat(65_537), 'larger than 64 KiB'],
    ['expansion', `A=x;${'A=$A$A;'.repeat(17)}`, 'expands to more than 64 KiB'],
    ['array size', `A=(x);${'A+=("${A[@]}");'.repeat(20)}`, 'expands to more than 64 KiB'],
    ['commands', ':;'.repeat(5001), 'more than 5000 commands'],
    ['depth', `A='eval $A'; eval $A`, 'nested too deeply'],
  ])('pasted text is refused beyond the limit of %s', (_what, text, message) => {
    expect(() => read(text)).toThrow(message);
  });

  it('flags in pasted text that are not connection flags are reported', () => {
    expect(
      read(
        `ETCDCTL_X=1; ETCDCTL_DEBUG=true etcdctl -w table --command-timeout=15s --hex -wjson --dial-timeout=$T ${flags} get / --prefix`,
      ),
    ).toEqual({
      connection: three,
      left: ['-w table', '--command-timeout=15s', '--hex', '-wjson', '--dial-timeout', 'ETCDCTL_DEBUG'],
    });
  });

  it('boolean flags and passwords in pasted text are kept unchanged', () => {
    const text = `etcdctl --endpoints=https://[::1]:2379 --insecure-skip-tls-verify --user='root:p a$$"#' --insecure-transport=false`;
    expect(connection(text)).toEqual({
      endpoints: ['https://[::1]:2379'],
      insecureSkipTlsVerify: true,
      user: 'root:p a$$"#',
      insecureTransport: false,
    });
  });

  it.each(['https://[127.0.0.1]:2379', '[127.0.0.1]:2379,[127.0.0.2]:2379', 'https://[localhost]:2379'])(
    'the brackets in the pasted endpoint %s are part of the address, not a glob',
    (endpoints) => {
      for (const separator of ['=', ' '])
        expect(connection(`etcdctl --endpoints${separator}${endpoints}`)).toEqual({ endpoints: endpoints.split(',') });
    },
  );

  it('variables that the pasted text does not set come from the environment', () => {
    expect(connection('etcdctl --endpoints=https://${HOST0}:2379', { HOST0: 'a' })).toEqual({
      endpoints: ['https://a:2379'],
    });
  });

  it('pasted text is never executed', () => {
    const text = 'etcdctl --endpoints=$(touch /tmp/never; hostname):2379';
    expect(() => read(text)).toThrow('--endpoints depends on $(touch /tmp/never; hostname), whose value is unknown');
    expect(connection('etcdctl --endpoints=a:1 put -- now "$(date)" `id`')).toEqual({ endpoints: ['a:1'] });
  });

  it.each([
    ['', 'the pasted text contains no etcdctl connection settings'],
    ['etcdctl --key=k $WHERE', 'an argument of etcdctl depends on $WHERE'],
    ['etcdctl --key=k get a "${TO[@]}"', 'depends on ${TO[@]}'],
    ['etcdctl get --$F', 'a flag of etcdctl depends on $F'],
    ['$CTL --key=k', 'the name of a command depends on $CTL'],
    ['env $(cat e) etcdctl --key=k', 'the environment of etcdctl depends on'],
    ['export $(cat e)', 'a declaration depends on'],
    ['export ETCDCTL_KEY', 'depends on $ETCDCTL_KEY'],
    ['export ETCDCTL_KEY = k', 'invalid name'],
    ['export -n A', 'option -n of a declaration'],
    ['etcdctl --password=pa$sword', '--password depends on an expansion,'],
    ['etcdctl --password="a“b”"', 'may be part of the password'],
    ['e() { etcdctl --key=$1; }', 'depends on $1'],
    ['etcdctl --key /p/*.key', 'depends on *'],
    ['etcdctl --key /p/[12].key', 'depends on [12]'],
    ['etcdctl --endpoints=m{1,2}:1', 'depends on {1,2}'],
    ['A=ab; etcdctl --key=${A%b}', 'depends on ${A%b}'],
    ['A=b; etcdctl --key=${!A}', 'depends on ${!A}'],
    ['etcdctl --key=${A:?x}', 'depends on ${A:?x}'],
    ['A=$(x); etcdctl --key=${A:+k}', 'depends on ${A:+k}'],
    ["etcdctl --key=${A:-'a b'}", 'depends on ${A:-'],
    ['A=(a); etcdctl --key=${A[i]}', 'depends on ${A[i]}'],
    ['A[1]=a; etcdctl --key=$A', 'depends on A[1]'],
    ['A=([1]=a b); etcdctl --key=$A', 'depends on $A'],
    ['A=a; read A; etcdctl --key=$A', 'depends on $A'],
    ['A=a; for A in b; do etcdctl --key=$A; done', 'depends on $A'],
    ["A=a; sh -c 'etcdctl --key=$A'", 'depends on $A'],
    ['cd -; etcdctl --key=k', 'depends on the working directory'],
    ['if x; then A=a; else A=b; fi; etcdctl --key=$A', 'depends on a condition'],
    ['x && export ETCDCTL_KEY=k', 'depends on a condition'],
    ['A=a || A=b; etcdctl --key=$A', 'depends on a condition'],
    ['ETCDCTL_KEY=k; etcdctl --cert=c', 'ETCDCTL_KEY is set, but is not passed'],
    ['set -a; set +a; ETCDCTL_KEY=k; etcdctl', 'is not passed'],
    ['ETCDCTL_KEY=k sudo etcdctl', 'is not passed'],
    ['ETCDCTL_KEY=k env -i etcdctl', 'is not passed'],
    ['ETCDCTL_KEY=k docker exec c etcdctl', 'is not passed'],
    ['env -u A etcdctl', 'option -u of env'],
    ['docker run --env-file e c etcdctl', 'option --env-file of docker'],
    ['. e; etcdctl --key=k', 'reads another file'],
    ['IFS=,', 'sets IFS'],
    ['printf -v A a', 'printf -v'],
    ['set -x ETCDCTL_KEY k', 'does not set a variable'],
    ['setenv ETCDCTL_KEY k', 'a command other than etcdctl'],
    ['export ETCDCTL_KEY=k; e --cert=c', 'a command other than etcdctl'],
    ['ssh h <<E\netcdctl --key=k\nE', 'input of another command'],
    ['etcdctl --key=k\n --cert=/c', 'a line starts with a flag'],
    ['etcdctl --key=k \\\n', 'ends with a backslash'],
    ['alias e=etcdctl --key=k', 'outside its quotes'],
    ['e() { etcdctl --key=k', 'not valid bash'],
    ['etcdctl --endpoints=https://<ip>:2379', 'placeholder'],
    ['etcdctl --key=k ...', 'misplaced or missing'],
    ['etcdctl ETCDCTL_KEY=k', 'misplaced or missing'],
    ['etcdctl --peers=a', 'unknown flag --peers'],
    ['etcdctl get --ca-cert=a', 'unknown flag --ca-cert'],
    ['etcdctl --context=a --key=k', 'uses --context'],
    ['etcdctl --key', '--key has no valid value'],
    ['etcdctl --key --cert=c', 'no valid value'],
    ['etcdctl "--key=k --cert=c"', 'no valid value'],
    ['etcdctl --endpoints=a:1, b:1', 'no valid value'],
    ['etcdctl --key ~etcd/k', 'no valid value'],
    ['etcdctl --insecure-transport=no', 'no valid value'],
    ['use() { export ETCDCTL_KEY=k; }; etcdctl --cert=c', '2 connections'],
    ['abc\u0000', 'not text'],
    [`alias etcdctl='etcdctl --cert=c'; alias etcdctl='etcdctl --key=k'`, '2 connections'],
    ['set -e; declare ETCDCTL_KEY=k; etcdctl', 'is not passed'],
    ['export ETCDCTL_KEY=a; unset ETCDCTL_KEY; ETCDCTL_KEY=k; etcdctl', 'is not passed'],
    ['A=a; select A in b; do etcdctl --key=$A; done', 'depends on $A'],
    ['use() { A=1; export ETCDCTL_KEY=k; }; etcdctl --cert=c', '2 connections'],
    ['etcdctl "" " " --peers:abc', /unknown flag --peers$/],
    ['export A-B=1', 'invalid name'],
    ['myetcdctl --key=k', 'a command other than etcdctl'],
    ['etcdctl.sh --key=k', 'a command other than etcdctl'],
    ['hello', 'the pasted text contains no etcdctl connection settings'],
    ['alias etcdctl="ETCDCTL_API=3 etcdctl"', 'the pasted text contains no etcdctl connection settings'],
    ['alias etcdctl="etcdctl --endpoints=a:1', 'a quote is not closed: was the text cut off?'],
    ['etcdctl --endpoints=$HOST0:2379', '--endpoints depends on $HOST0, whose value is unknown'],
    ['export ETCDCTL_CACERT=${PKI}/ca.crt', 'ETCDCTL_CACERT depends on ${PKI}, whose value is unknown'],
    [
      'etcdctl --endpoints=a:1 get x\netcdctl --endpoints=b:1 get x',
      'the text has 2 connections: paste the lines of only one connection',
    ],
  ])('the pasted text %j is refused', (text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});
