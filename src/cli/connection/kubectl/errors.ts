import { advice, askedFlags, type Detail, hint } from '../../../base/index.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';

/** The first pattern that matches kubectl's message gives the reason. */
const reasons = [
  ['no-kubectl', /^cannot be started/, 'install kubectl and put it on PATH'],
  [
    'login',
    /getting credentials: exec: (executable \S+ not found|fork\/exec)/,
    'install the login plugin that the kubeconfig names, and put it on PATH',
  ],
  [
    'login',
    /interactive mode/,
    'the login plugin needs a terminal as stdin, unless the kubeconfig sets its interactiveMode to IfAvailable',
  ],
  [
    'login',
    /Unauthorized|must be logged in|provide credentials|getting credentials/,
    'the login to Kubernetes is invalid or has expired: log in again',
  ],
  // Certificate errors are matched first, because they begin with the same words as network errors.
  [
    'node',
    /error dialing backend.*(x509|tls): /,
    "the API server and the kubelet of the pod's node do not accept each other's certificates; try another pod",
  ],
  [
    'certificate',
    /Error from server.*(x509|tls): /,
    'a certificate between the API server and one of its backends was rejected: see the log of the API server',
  ],
  [
    'certificate',
    /remote error: tls: .*certificate/,
    "the API server rejects the kubeconfig's client certificate, which may have expired: get a new kubeconfig",
  ],
  [
    'certificate',
    /x509: certificate has expired or is not yet valid/,
    "the API server's certificate has expired, or this machine's clock is wrong",
  ],
  [
    'certificate',
    /x509: (certificate is (not )?valid for|cannot validate certificate for)/,
    "the API server's certificate lacks the address in the kubeconfig: correct the server URL there, or set tls-server-name",
  ],
  [
    'certificate',
    /x509: |tls: failed to verify/,
    "kubectl does not trust the API server's certificate: check --kube-context and the kubeconfig's certificate-authority",
  ],
  [
    'certificate',
    /\btls: |unable to (read (client-|certificate-authority)|load root certificates)|HTTP response to HTTPS client/,
    "check the server's address, the certificates and the key in the kubeconfig",
  ],
  [
    'policy',
    /violates PodSecurity|pod security policy|admission webhook .* denied|exceeded quota|failed quota/i,
    'a policy of the cluster rejects this request',
  ],
  [
    'forbidden',
    /cannot (create|delete) resource "pods" /,
    '--fetch-certificates requires the rights to create and delete pods',
  ],
  [
    'forbidden',
    /forbidden/i,
    'required rights: get and list pods, create pods/portforward; for certificates, create pods/exec or get the Secret',
  ],
  ['no-program', /executable file.* not found|exec.*: stat \S+: no such file/, 'the image lacks this program'],
  ['not-found', /\(NotFound\)|pods "[^"]*" not found/, 'check the name, the namespace and --kube-context'],
  [
    'config',
    /context.*(does not exist|not found|not set)|loading config|^error: stat /,
    'check --kube-context and --kubeconfig',
  ],
  [
    'config',
    /connection to the server localhost:8080 was refused/,
    'kubectl uses this address if it has no kubeconfig or no current context: set KUBECONFIG, or check --kubeconfig and --kube-context',
  ],
  ['node', /socat not found/, "install socat on the pod's node: its container runtime needs it to forward ports"],
  [
    'pod',
    /error forwarding|lost connection to pod|pod is not running|container not (found|running)|container \S+ is not running/i,
    advice`the pod is stopped or restarting, or etcd does not listen on this port of its localhost; choose another pod with ${askedFlags('--kube-pod=NAMESPACE/POD')}`,
  ],
  ['node', /error dialing backend/, "the API server cannot reach the pod's node; try another pod"],
  [
    'api-server',
    /timed out|timeout|etcdserver:|deadline exceeded|connection to the server|connect to the server|ServiceUnavailable|storage is /i,
    'the API server is unreachable, or its etcd has a frozen member or no quorum: try again, or run etcdctl on a control plane node, where `context add` finds the certificates',
  ],
] as const;

/** A failure of kubectl, explained from its stderr. */
export class KubectlError extends CliError {
  readonly reason: (typeof reasons)[number][0] | undefined;

  constructor(stderr: string) {
    const message = essenceOf(stderr);
    const [reason, , fix] = reasons.find(([, pattern]) => pattern.test(message)) ?? [];
    super(ExitCode.BadConnection, `kubectl: ${message}`, {
      details: fix === undefined ? [] : [hint`${fix}`],
    });
    this.reason = reason;
  }
}

/** kubectl's log lines repeat its final message. */
export const withoutLogLines = (stderr: string): string[] =>
  stderr.split(/\r?\n/).filter((line) => line.trim() !== '' && !/^[IWE]\d{4} /.test(line));

function essenceOf(stderr: string): string {
  // The reason why a port-forward was lost appears only in kubectl's log lines.
  const [, port, cause] = /error forwarding port (\d+).*: ([^:"\n]+)/.exec(stderr) ?? [];
  if (cause !== undefined) return `lost connection to pod: port ${port}: ${cause.trim()}`;
  const lines = withoutLogLines(stderr);
  // After the error for a missing login plugin or an unknown flag, kubectl prints paragraphs of help, which are dropped.
  const first = lines.find((line) => /getting credentials: exec: executable \S+ not found|unknown flag: /.test(line));
  return first ?? (lines.slice(-3).join('; ') || 'ended without a message');
}

/**
 * Extracts Docker's error for a failed exec, which Docker writes to stdout. Other output is never shown, because it may
 * be a private key.
 */
export const runtimeErrorIn = (stdout: Buffer): string | undefined =>
  /^(OCI runtime \w+|rpc error: code|Error response from daemon)[^\r\n]*/i.exec(stdout.toString('utf8', 0, 1024))?.[0];

export const routeError = (message: string, ...details: readonly Detail[]): CliError =>
  new CliError(ExitCode.BadConnection, message, { details });
