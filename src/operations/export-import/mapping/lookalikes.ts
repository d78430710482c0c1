/** Recognises the output of other commands that happens to be a valid mapping, by the names in it. */
import { quote } from '../../../base/index.ts';
import { invalidInput, READABLE_INPUTS } from '../format.ts';
import type { Part } from './parts.ts';

type Signature = readonly [what: string, ...names: string[]];

const GET = 'the output of get in another format than JSON';
const ETCDCTL = 'the output of another command of etcdctl';
const ETCD = "a response of etcd's HTTP API";
const KUBECTL = 'the output of kubectl';
const SOPS = 'a file that sops has encrypted';
const ERROR = 'the error message of a command';

/** How the input is written. `text` is valid YAML without the name of a YAML file, so it may be a program's plain output. */
type Form = 'JSON' | 'YAML file' | 'text';

/** A mapping that has all the names of a row is such output. `a.b` is the name `b` anywhere below `a`. */
const IN_ANY_FORM: readonly Signature[] = [
  [GET, 'header', 'kvs'],
  [GET, 'ClusterID', 'MemberID'],
  ['the output of watch or history', 'Header', 'Events'],
  ['a line of an export or a dump, without the rest', 'key', 'value'],
  ['a line of an export or a dump, without the rest', 'key', 'create_revision', 'mod_revision'],
  ['a line of an export, without the rest', 'key', 'value64'],
  [ETCDCTL, 'header.cluster_id', 'header.member_id'],
  [ETCDCTL, 'cluster_id', 'member_id', 'raft_term'],
  [ETCDCTL, 'hash', 'revision', 'totalKey'],
  [ETCDCTL, 'ok', 'checks.check', 'checks.level'],
  [ETCDCTL, 'sound', 'problemCount'],
  ['a response of the v2 API', 'action', 'node'],
  ['a manifest of Kubernetes', 'apiVersion', 'kind'],
  [KUBECTL, 'clientVersion.gitVersion'],
  ['a response of Vault', 'request_id', 'lease_duration', 'data'],
  [SOPS, 'sops.mac', 'sops.lastmodified'],
  [ERROR, 'Error'],
  [ERROR, 'level', 'ts', 'msg'],
];

/** A signature counts only in the form in which its program prints it. In another form, the names are the user's own. */
const SIGNATURES: Readonly<Record<Form, readonly Signature[]>> = {
  JSON: [
    ...IN_ANY_FORM,
    ['a line of an export, without the rest', 'key64', 'value'],
    ['a line of an export, without the rest', 'key64', 'value64'],
    [ETCD, 'result.cluster_id', 'result.raft_term'],
    [ETCD, 'etcdserver', 'etcdcluster'],
    ['a response of the v2 API', 'errorCode', 'message', 'index'],
    ['a response of the v2 API', 'leaderInfo', 'startTime'],
    ['a key of Consul with its metadata', 'Key', 'Flags', 'ModifyIndex'],
  ],
  text: [
    ...IN_ANY_FORM,
    [ETCDCTL, 'Hash', 'Revision', 'Keys'],
    [ETCDCTL, 'Authentication Status'],
    [KUBECTL, 'Name', 'Labels', 'Annotations'],
  ],
  'YAML file': IN_ANY_FORM,
};

/** These names are common in ordinary files too, so they count only if the mapping has no other name. */
const WHOLE_SIGNATURES: Readonly<Record<Form, readonly Signature[]>> = {
  JSON: [
    [ETCDCTL, 'name', 'prefix', 'keys'],
    [GET, 'kvs.mod_revision'],
    ['a response of the v2 API', 'members.peerURLs'],
    [ETCD, 'health'],
    [ETCD, 'health', 'reason'],
    [ETCD, 'code', 'message'],
    [ETCD, 'error', 'code'],
    [ETCD, 'error', 'code', 'message'],
    [ERROR, 'error'],
  ],
  text: [
    [ETCDCTL, 'User', 'Roles'],
    [GET, 'kvs.mod_revision'],
    [ERROR, 'error'],
  ],
  'YAML file': [[GET, 'kvs.mod_revision']],
};

/** `kubectl exec -it` mixes these lines into the output of the command that it runs. */
const KUBECTL_MESSAGE =
  /^(?:Error from server|Unable to connect to the server|Defaulted container "|Defaulting container name|OCI runtime exec failed)/;

const VERSION_LINE = /^(?:etcd[cu]tl version|etcd Version|Client Version)$/;

const KNOWN_NAMES: ReadonlySet<string> = new Set(
  [...Object.values(SIGNATURES), ...Object.values(WHOLE_SIGNATURES)]
    .flat()
    .flatMap(([, ...names]) => names.flatMap((name) => [name, ...name.split('.', 1)])),
);

export class Lookalikes {
  readonly #form: Form;
  readonly #found = new Set<string>();
  #depth = 0;
  #members = 0;
  #parent: string | undefined;

  constructor(form: Form) {
    this.#form = form;
  }

  /** Takes the next part of the document. @throws OperationError `invalid-export` */
  push(part: Part): void {
    if (part.kind === 'end') {
      if (--this.#depth === 0)
        this.#check(WHOLE_SIGNATURES[this.#form].filter(({ length }) => length - 1 === this.#members));
      return;
    }
    const { name = '' } = part;
    if (this.#depth === 1) {
      if (KUBECTL_MESSAGE.test(name)) throw refusal(['a message of kubectl', name]);
      if (this.#form === 'text' && VERSION_LINE.test(name)) throw refusal(['the version of a program', name]);
      this.#members++;
      this.#parent = KNOWN_NAMES.has(name) ? name : undefined;
      this.#add(name);
    } else if (this.#depth > 1 && this.#parent !== undefined) this.#add(`${this.#parent}.${name}`);
    if (part.kind !== 'scalar') this.#depth++;
  }

  #add(name: string): void {
    if (!KNOWN_NAMES.has(name)) return;
    this.#found.add(name);
    this.#check(SIGNATURES[this.#form]);
  }

  #check(signatures: readonly Signature[]): void {
    const match = signatures.find(([, ...names]) => names.every((name) => this.#found.has(name)));
    if (match !== undefined) throw refusal(match);
  }
}

const refusal = ([what, ...names]: Signature) =>
  invalidInput(
    `the input seems to be ${what}: it has ${names.map((name) => quote(name)).join(' and ')}`,
    what === SOPS
      ? 'decrypt it first with sops --decrypt, and pipe the result to etcdctl'
      : `${READABLE_INPUTS}. If these are really your keys, give them a prefix in the file, and remove it with --from-prefix=PREFIX --to-prefix=`,
  );
