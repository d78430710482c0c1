import type { GlobalValues } from '../globals.ts';

/** The flags of a connection through kubectl. */
export const kubeFlags = ['kubePod', 'kubeContext', 'kubeconfig'] as const;

/** The connection flags whose value is a single string. */
export const textFlags = [
  'cacert',
  'cert',
  'key',
  'user',
  'password',
  'authJwtToken',
  'discoverySrv',
  'discoverySrvName',
  ...kubeFlags,
] as const;

/** The flags that select a cluster. */
export const targetFlags = ['endpoints', 'discoverySrv', ...kubeFlags] as const;

export const fileFlags = ['cacert', 'cert', 'key'] as const;

/** PEM text for file flags. */
export type FileContents = { readonly [Flag in (typeof fileFlags)[number]]?: string };

/** Whether a certificate flag names a file in a pod, a Secret or a ConfigMap instead of a local file. */
export const isInCluster = (path: string): boolean => /^(pod|secret|configmap):/.test(path);

/** `user` may be `name:password`. */
export const secretFlags = ['user', 'password', 'authJwtToken'] as const;

export const switchFlags = ['insecureTransport', 'insecureDiscovery', 'insecureSkipTlsVerify'] as const;

/**
 * The flags that select the cluster and the credentials. If one of them is set without `--context`, the current context
 * is not used. The only exception is the variable of the password.
 */
export const accessFlags = ['endpoints', ...textFlags, ...switchFlags] as const;

/** The keys of `connectionSpecs`, in the order in which a context is written and shown. */
export const connectionFlags = [...accessFlags, 'metricsUrls'] as const;

export type ConnectionFlag = (typeof connectionFlags)[number];

/** Values for connection flags. An absent flag has its default value. */
export type Connection = { readonly [Flag in ConnectionFlag]?: GlobalValues[Flag] };

/** A mutable connection, used while it is being built. */
export type Draft = { -readonly [Flag in ConnectionFlag]?: GlobalValues[Flag] };

export interface Addressed {
  readonly connection: Connection;
  /**
   * Further addresses at which `--discover` has reached the cluster. The context never dials them, because another etcd
   * may later listen at a tunnel's port. They only let it recognise and protect the endpoints of an alias.
   */
  readonly knownAs?: readonly string[] | undefined;
}

/** Returns all addresses that count as the cluster of a context. */
export const addressesOf = ({ connection, knownAs = [] }: Addressed): readonly string[] => [
  ...(connection.endpoints ?? []),
  ...knownAs,
];

/** A named connection, as it is stored. */
export interface StoredContext extends Addressed {
  readonly name: string;
  /** Whether the user must type the context's name to confirm a command that changes the cluster. */
  readonly isProtected: boolean;
}

/**
 * When a flag overrides a setting of a context, the related settings listed here are dropped too. For example, `--user`
 * also drops the context's password, and `--cert` its key.
 */
const replaces: { readonly [Flag in ConnectionFlag]?: readonly ConnectionFlag[] } = {
  endpoints: ['discoverySrv', 'discoverySrvName'],
  discoverySrv: ['endpoints', 'discoverySrvName'],
  cert: ['key'],
  key: ['cert'],
  user: ['password', 'authJwtToken'],
  password: ['authJwtToken'],
  authJwtToken: ['user', 'password'],
};

/** Returns the connection without the settings that the given flags override. */
export function withoutOverridden(connection: Connection, isGiven: (flag: ConnectionFlag) => boolean): Connection {
  const given = connectionFlags.filter(isGiven);
  const replaced = new Set<string>([...given, ...given.flatMap((flag) => replaces[flag] ?? [])]);
  return Object.fromEntries(Object.entries(connection).filter(([flag]) => !replaced.has(flag)));
}
