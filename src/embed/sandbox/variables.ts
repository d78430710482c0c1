import { powerShellQuote, shellQuote } from '../../base/index.ts';

export type ClientVariables = Readonly<Record<string, string | undefined>>;

export interface TlsPaths {
  readonly ca: string;
  readonly client?: { readonly cert: string; readonly key: string };
}

export interface Connection {
  readonly endpoints: readonly string[];
  readonly tls: TlsPaths | undefined;
  readonly credentials: { readonly username: string; readonly password: string } | undefined;
}

/**
 * Returns etcdctl's variables for a cluster. Unsets variables that the user may have set for another cluster, because
 * they would select a wrong address or certificate.
 */
export function variablesOf({ endpoints, tls, credentials }: Connection): ClientVariables {
  return {
    // Omit `http://`, because etcdctl 3.4 would copy the scheme into an HTTP/2 header, where it is invalid.
    ETCDCTL_ENDPOINTS: endpoints.map((url) => url.replace(/^http:\/\//, '')).join(','),
    ETCDCTL_CACERT: tls?.ca,
    ETCDCTL_CERT: tls?.client?.cert,
    ETCDCTL_KEY: tls?.client?.key,
    ETCDCTL_USER: credentials && `${credentials.username}:${credentials.password}`,
    // Without this variable, an installed etcdctl 3.3 uses the v2 API.
    ETCDCTL_API: '3',
    ETCDCTL_CONTEXT: '',
    // With these two variables, etcdctl asks a person before it changes another cluster. Their names lack the usual
    // prefix, because Go's etcdctl warns about each such variable that it does not know.
    SANDBOX_ETCD_ENDPOINTS: endpoints.join(','),
    SANDBOX_ETCD_SHELL: undefined,
    ETCDCTL_ONLY_ENDPOINTS: undefined,
    ETCDCTL_PASSWORD: undefined,
    ETCDCTL_AUTH_JWT_TOKEN: undefined,
    ETCDCTL_DISCOVERY_SRV: undefined,
    ETCDCTL_DISCOVERY_SRV_NAME: undefined,
    ETCDCTL_KUBE_POD: undefined,
    ETCDCTL_KUBE_CONTEXT: undefined,
    ETCDCTL_KUBECONFIG: undefined,
    ETCDCTL_LOCAL: undefined,
    ETCDCTL_LOCAL_MEMBER: undefined,
    ETCDCTL_LOCAL_ROOT: undefined,
    ETCDCTL_METRICS_URLS: undefined,
    ETCDCTL_INSECURE_DISCOVERY: undefined,
    ETCDCTL_INSECURE_TRANSPORT: undefined,
    ETCDCTL_INSECURE_SKIP_TLS_VERIFY: undefined,
    // The variables of the v2 API.
    ETCDCTL_ENDPOINT: undefined,
    ETCDCTL_PEERS: undefined,
    ETCDCTL_CA_FILE: undefined,
    ETCDCTL_CERT_FILE: undefined,
    ETCDCTL_KEY_FILE: undefined,
    ETCDCTL_USERNAME: undefined,
  };
}

/** Formats the variables as a shell script for the `.` command. */
export function shellLines(variables: ClientVariables): string {
  const lines = Object.entries(variables).map(([name, value]) =>
    value === undefined ? `unset ${name}` : `export ${name}=${shellQuote(value)}`,
  );
  return `${lines.join('\n')}\n`;
}

/** Formats the variables as a PowerShell script. */
export function powerShellLines(variables: ClientVariables): string {
  const lines = Object.entries(variables).map(
    ([name, value]) => `$env:${name} = ${value === undefined ? '$null' : powerShellQuote(value)}`,
  );
  // Start with a byte order mark. Without it, Windows PowerShell decodes the file in the system's code page.
  return `\ufeff${lines.join('\r\n')}\r\n`;
}
