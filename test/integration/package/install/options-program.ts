/**
 * Compiles only if every optional option accepts undefined, and each function accepts its exported options type. It also
 * declares the names that the `@example`s use.
 */
export const OPTIONS_PROGRAM = `
  import { type ClientOptions, type ClusterConnectOptions, type ClusterOptions, type MemberOptions, type Route,
    type CommonOptions, startCluster, startMember, type TlsOptions, useCluster } from 'etcdctl';
  import { type CallOptions, connect, type ConnectOptions, type Etcd, json, type ListOptions, type LiveMapOptions,
    type LeadOptions, type PutOptions, type ReadOptions,
    type RegistrationOptions, type Transaction, type TurnOptions, type WatchOptions } from 'etcdctl/client';
  import { type BackupOptions, doctor, type DoctorOptions, saveBackup } from 'etcdctl/operations';

  declare const etcd: Etcd, signal: AbortSignal | undefined, seconds: number | undefined, directory: string;
  declare function migrate(signal: AbortSignal): Promise<void>;
  declare function schedule(signal: AbortSignal): Promise<void>;

  /** The names of the optional properties that reject undefined. */
  type Strict<T> = { [Name in keyof T]-?: {} extends Pick<T, Name>
    ? (Record<Name, undefined> extends Pick<T, Name> ? never : Name) : never }[keyof T];
  declare const strict: Strict<ConnectOptions> | Strict<NonNullable<ConnectOptions['tls']>> | Strict<CallOptions>
    | Strict<ListOptions> | Strict<WatchOptions> | Strict<TurnOptions> | Strict<LiveMapOptions<string>>
    | Strict<RegistrationOptions> | Strict<Transaction<string>> | Strict<DoctorOptions> | Strict<BackupOptions>
    | Strict<NonNullable<BackupOptions['keep']>> | Strict<ClusterOptions> | Strict<MemberOptions> | Strict<TlsOptions>
    | Strict<ClusterConnectOptions> | Strict<ClientOptions> | Strict<Route>;
  export const none: never = strict;

  declare function some<Options>(): Options;
  export const clients: Etcd[] = [await connect(some<ConnectOptions>()), await connect(some<ConnectOptions | undefined>())];
  export const value: number | string | undefined = (await (await connect(some<ConnectOptions<number>>())).get('a'))?.value;
  export const userName: string = some<ConnectOptions>().user!.name;
  await etcd.get('a', some<ReadOptions>());
  await etcd.read('a', some<ListOptions>());
  export const counts: bigint[] = [await etcd.put('a', '', some<PutOptions>()), await etcd.delete('a', some<CallOptions>())];
  await etcd.watch('a', some<WatchOptions>());
  await etcd.liveMap('a', some<LiveMapOptions<string>>());
  await etcd.register('a', '', some<RegistrationOptions>());
  await etcd.lock('a', some<TurnOptions>());
  await etcd.lead('a', async () => {}, some<LeadOptions>());
  await doctor(some<ConnectOptions>(), some<DoctorOptions>());
  await saveBackup(some<ConnectOptions<number>>(), some<BackupOptions>());
  useCluster(some<ClusterOptions>());
  await startCluster({ ...some<CommonOptions>(), tls: some<TlsOptions>() });
  for (const server of [await startCluster(some<ClusterOptions>()), await startMember(some<MemberOptions>())]) {
    const access = { endpoints: server.endpoints, tls: server.tls, user: server.credentials };
    const options: ConnectOptions = access;
    clients.push(await connect(options), await connect(access), await server.connect(some<ClusterConnectOptions>()));
    await doctor(access);
    server.client(some<ClientOptions>());
  }

  export const revision: bigint = await etcd.put('a', '', { signal, ttlSeconds: seconds, previous: undefined });
  await etcd.put('a', '', { lease: 1n, ttlSeconds: undefined });
  await etcd.transaction({ if: [{ key: 'a', value: '', is: undefined }], do: [{ put: 'a', value: '', ttlSeconds: seconds }] });
  await etcd.lead('a', async () => {}, { value: undefined, signal });
  await etcd.rpc.kv.range({ key: new Uint8Array(1), limit: undefined });
  await (await startCluster({ listen: { port: seconds } })).addMember({ name: undefined });
  // @ts-expect-error -- a key has a lease or a TTL, not both
  await etcd.put('a', '', { lease: 1n, ttlSeconds: 1 });
  // @ts-expect-error -- an undefined end must not delete all following keys
  await etcd.delete({ from: 'a', to: undefined });
`;
