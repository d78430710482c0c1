/** A fake kubectl with the messages of kubectl 1.34. It reads its cluster from HOME, and logs its calls there. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { homedir } from 'node:os';

export interface Script {
  readonly pods: readonly {
    readonly metadata: { readonly name: string; readonly namespace: string };
    readonly [field: string]: unknown;
  }[];
  /** The local port behind `pod:port`. */
  readonly ports: Readonly<Record<string, number | undefined>>;
  /** The program that each image contains. The key is the name of a listed pod, or the image of a created pod. */
  readonly programs: Readonly<Record<string, string>>;
  /** The output of `kubectl get` for each JSONPath expression. */
  readonly fields: Readonly<Record<string, string>>;
  /** The file that `kubectl logs` prints for each pod. */
  readonly logs?: Readonly<Record<string, string>>;
  /** Maps the first arguments of a call to the error message with which the call fails. */
  readonly failures?: Readonly<Record<string, string>>;
  readonly loginMs?: number;
  /** Why the container of a created pod does not start. */
  readonly waiting?: string;
  /** How long the creation of a pod takes. */
  readonly createMs?: number;
  /** Whether deleting a created pod fails. */
  readonly isDeleteFailing?: boolean;
  /** Whether `delete` asks by default, as with a kuberc, or lacks `--interactive`, as in kubectl 1.16. */
  readonly interactive?: 'default' | 'unknown';
}

const home = homedir();
const script: Script = JSON.parse(readFileSync(`${home}/script.json`, 'utf8'));
const argv = process.argv.slice(2);
const args = argv.slice(argv.findIndex((arg) => !arg.startsWith('-')));
appendFileSync(`${home}/calls`, `${JSON.stringify({ pid: process.pid, argv, env: process.env })}\n`);

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

function forward(pod: string, port: string): void {
  const refuse = (): never =>
    fail(
      `E0101 error forwarding port ${port} to pod ${pod}, uid : connect: connection refused\nerror: lost connection to pod`,
    );
  const server = createServer((socket) => {
    const member = connect(script.ports[`${pod}:${port}`] ?? refuse(), '127.0.0.1');
    member.on('error', ({ code }: NodeJS.ErrnoException) => (code === 'ECONNREFUSED' ? refuse() : socket.destroy()));
    socket.on('error', () => member.destroy());
    socket.pipe(member).pipe(socket);
  }).listen(0, '127.0.0.1', () => {
    const address = server.address();
    if (typeof address === 'object') process.stdout.write(`Forwarding from 127.0.0.1:${address?.port} -> ${port}\n`);
  });
}

/** Each created pod is a file in the folder `running`. The file contains the name of the pod's image. */
const imageOf = (pod: string): string | undefined =>
  existsSync(`${home}/running/${pod}`) ? readFileSync(`${home}/running/${pod}`, 'utf8') : undefined;

function create(): void {
  const text = args.find((arg) => arg.startsWith('--overrides='))?.slice('--overrides='.length) ?? '';
  const { metadata, spec } = JSON.parse(text);
  appendFileSync(`${home}/created`, `${text}\n`);
  writeFileSync(`${home}/running/${metadata.name}`, spec.containers[0].image);
}

function statusOf(image: string): object {
  if (script.waiting !== undefined)
    return { phase: 'Pending', containerStatuses: [{ state: { waiting: { reason: script.waiting } } }] };
  if (image in script.programs) return { phase: 'Running' };
  return { phase: 'Failed', containerStatuses: [{ state: { terminated: { reason: 'StartError' } } }] };
}

function output([verb, what = '', name = '']: readonly string[]): string | Buffer {
  if (verb === 'run') create();
  const declines = args.includes('--interactive=false');
  if (declines && script.interactive === 'unknown')
    fail('Error: unknown flag: --interactive\n\nExamples:\na\nUsage:\nb');
  if (verb === 'delete' && !declines && script.interactive === 'default') return 'deletion is cancelled';
  if (verb === 'delete' && script.isDeleteFailing && imageOf(name)) fail('etcdserver: request timed out');
  if (verb === 'delete') rmSync(`${home}/running/${name}`, { force: true });
  if (verb === 'run' || verb === 'delete') return '';
  const image = what === 'pod' ? imageOf(name) : undefined;
  if (image !== undefined) return JSON.stringify({ status: statusOf(image) });
  if (verb === 'config') return what === 'current-context' ? 'admin@prod\n' : 'kube-system';
  const log = verb === 'logs' ? script.logs?.[what.slice('pod/'.length)] : undefined;
  if (log !== undefined) return readFileSync(log);
  if (what === 'pods') return JSON.stringify({ items: script.pods });
  if (what === 'pod') return JSON.stringify(script.pods.find(({ metadata }) => metadata.name === name));
  if (verb !== 'exec') return script.fields[args.at(-1) ?? ''] ?? '';
  const [program = '', ...rest] = args.slice(args.indexOf('--') + 1);
  if (script.programs[imageOf(what) ?? what] !== program)
    fail(`error: exec: "${program}": executable file not found in $PATH`);
  return spawnSync(
    program,
    rest.map((arg) => arg.replace(/^(\/etc\/kubernetes\/pki\/etcd|\/pki)/, home)),
  ).stdout;
}

for (const [start, message] of Object.entries(script.failures ?? {}))
  if (args.join(' ').startsWith(start)) fail(message);
if (script.loginMs !== undefined) process.stderr.write('Enter the code ABCD in your browser\n');
setTimeout(
  () => {
    if (args[0] === 'port-forward') forward(args[2]?.slice('pod/'.length) ?? '', args[3]?.slice(1) ?? '');
    else process.stdout.write(output(args));
  },
  (args[0] === 'run' ? script.createMs : script.loginMs) ?? 0,
);
