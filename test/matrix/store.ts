/** Prepares and reads a cluster through etcd's JSON gateway, so that the client under test does not check itself. */
import { base64, Gateway, type GatewayUser, type Header } from '../support/servers/gateway.ts';
import { eventually } from '../support/until.ts';
import type { ServerOptions, Servers } from './servers.ts';

export type Keys = Record<string, string>;

export interface ListedMember {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

export const ROOT = { name: 'root', password: 'root-password' };
/** A user who may read and write the keys under `/app/`. */
export const APP_USER = { name: 'app', password: 'app-password' };

export const keysOf = (kvs: readonly { key: string; value?: string }[] = []): Keys =>
  Object.fromEntries(kvs.map(({ key, value = '' }) => [atob(key), atob(value)]));

export const under = (prefix: string, keys: Keys): Keys =>
  Object.fromEntries(Object.entries(keys).filter(([key]) => key.startsWith(prefix)));

const unless = (harmless: RegExp) => (error: unknown) => {
  if (!harmless.test(String(error))) throw error;
};

/**
 * Runs one read at a time, and gives its result to all callers that came before it began. The commands of a state are
 * checked at once, and Node.js accepts only one connection in each turn of its event loop. On a busy machine, the last
 * of their separate reads would time out in the listen queue of an embedded member.
 */
function sharedRead<T>(read: () => Promise<T>): () => Promise<T> {
  let latest: Promise<T> | undefined;
  let waiting: Promise<T> | undefined;
  return () => {
    waiting ??= Promise.allSettled([latest]).then(() => {
      waiting = undefined;
      return read();
    });
    latest = waiting;
    return waiting;
  };
}

export class Store {
  readonly servers: Servers;
  /** Without a quorum, reads are answered by the first member alone. */
  hasQuorum = true;
  /** A cache of the keys at each revision. It must be cleared when the history is replaced. */
  readonly keysAt = new Map<string, Keys>();
  readonly #maxTxnOps: number;
  readonly #namespace: string;
  #user: GatewayUser | undefined;
  /** The token for each member. A login for every call would slow down the logins of the commands under test. */
  readonly #tokens = new Map<number, Promise<string>>();

  constructor(servers: Servers, { maxTxnOps = 128, namespace = '' }: Partial<ServerOptions>) {
    this.#namespace = namespace;
    this.servers = servers;
    this.#maxTxnOps = maxTxnOps;
  }

  call<Answer extends object>(path: string, body: object = {}, member = 0): Promise<Answer> {
    return eventually(() => this.callOnce<Answer>(path, body, member));
  }

  async callOnce<Answer extends object>(path: string, body: object = {}, member = 0): Promise<Answer> {
    try {
      return await this.#send<Answer>(member, path, body, await this.#tokenFor(member));
    } catch (error) {
      // The login may have failed, or the member may have lost its tokens in a restart.
      this.#tokens.delete(member);
      throw error;
    }
  }

  #tokenFor(member: number): Promise<string> | undefined {
    if (this.#user !== undefined && !this.#tokens.has(member)) {
      const token = this.#send<{ token: string }>(member, 'auth/authenticate', this.#user).then((login) => login.token);
      this.#tokens.set(member, token);
    }
    return this.#tokens.get(member);
  }

  async #send<Answer extends object>(member: number, path: string, body: object, token?: string): Promise<Answer> {
    const gateway = new Gateway(new URL(this.servers.members[member]!.gatewayUrl).host);
    gateway.token = token;
    try {
      return await gateway.call<Answer>(path, body);
    } finally {
      gateway.close();
    }
  }

  async put(keys: Keys): Promise<void> {
    const puts = Object.entries(keys).map(([key, value]) => ({
      request_put: { key: base64(this.#namespace + key), value: base64(value) },
    }));
    while (puts.length > 0) await this.call('kv/txn', { success: puts.splice(0, this.#maxTxnOps) });
  }

  async delete(key: string): Promise<void> {
    await this.call('kv/deleterange', { key: base64(this.#namespace + key) });
  }

  /** Returns the keys by the names that the commands see. */
  readonly keys = sharedRead(async (): Promise<Keys> => {
    const revision = await this.sync();
    if (!this.keysAt.has(revision)) {
      const request = { key: 'AA==', range_end: 'AA==', serializable: true };
      const stored = Object.entries(keysOf((await this.call<{ kvs?: [] }>('kv/range', request)).kvs));
      const nameOf = (key: string) =>
        key.startsWith(this.#namespace) ? key.slice(this.#namespace.length) : `hidden ${key}`;
      this.keysAt.set(revision, Object.fromEntries(stored.map(([key, value]) => [nameOf(key), value])));
    }
    return this.keysAt.get(revision)!;
  });

  status(member = 0): Promise<{ header: Header; leader?: string; dbSize: string }> {
    return this.call('maintenance/status', {}, member);
  }

  readonly members = sharedRead(async (): Promise<ListedMember[]> => {
    await this.sync();
    return (await this.call<{ members: ListedMember[] }>('cluster/member/list')).members;
  });

  /** Waits until a member has applied everything that is committed. Returns its revision. */
  async sync(member = 0): Promise<string> {
    const request = { key: 'AA==', serializable: !this.hasQuorum };
    return (await this.call<{ header: Header }>('kv/range', request, member)).header.revision;
  }

  /** Compacts beyond every revision that a running command can have seen. */
  async compact(): Promise<void> {
    await this.put({ '/other/tick': 'tick' });
    await this.callOnce('kv/compaction', { revision: await this.sync(), physical: true });
  }

  /** @param running the running members, which must include the leader */
  async makeLeader(member: number, running: readonly number[] = [0, 1, 2]): Promise<void> {
    await eventually(async () => {
      const { header, leader } = await this.status(member);
      if (leader === header.member_id) return true;
      const request = { targetID: header.member_id };
      await Promise.any(running.map((from) => this.callOnce('maintenance/transfer-leadership', request, from)));
      return false;
    });
  }

  /** @param folders the folders whose keys `APP_USER` may read and write */
  async enableAuth(folders: readonly string[]): Promise<void> {
    for (const user of [ROOT, APP_USER]) {
      await this.#add('auth/user/add', user);
      await this.#add('auth/role/add', { name: user.name });
      await this.call('auth/user/grant', { user: user.name, role: user.name });
    }
    for (const folder of folders) {
      const perm = { permType: 'READWRITE', key: base64(`${folder}/`), range_end: base64(`${folder}0`) };
      await this.call('auth/role/grant', { name: APP_USER.name, perm });
    }
    // If only the answer was lost, the next request is refused for the lack of a user.
    await eventually(() => this.callOnce('auth/enable').catch(unless(/user name is empty/)));
    this.#user = ROOT;
    for (const member of this.servers.members.keys()) await this.sync(member);
  }

  /** A request that has timed out may still have been applied. */
  #add(path: string, body: object): Promise<unknown> {
    return eventually(() => this.callOnce(path, body).catch(unless(/already exists/)));
  }
}
