/** The JSON of `context show` and `context ls`. docs/reference/json.md is generated from these types and comments. */

export interface ContextJson {
  /** The context's name. */
  readonly name: string;
  /** Whether it is the current context. */
  readonly current: boolean;
  /** Whether it is [protected](../guides/contexts.md#protected-contexts). */
  readonly protected: boolean;
  /** The value of `--endpoints`. */
  readonly endpoints?: readonly string[];
  /** The value of `--cacert`. */
  readonly cacert?: string;
  /** The value of `--cert`. */
  readonly cert?: string;
  /** The value of `--key`. */
  readonly key?: string;
  /** The value of `--user`, with `***` in place of a password. */
  readonly user?: string;
  /** `***` if the context stores a password. */
  readonly password?: string;
  /** `***` if the context stores a token. */
  readonly auth_jwt_token?: string;
  /** The value of `--discovery-srv`. */
  readonly discovery_srv?: string;
  /** The value of `--discovery-srv-name`. */
  readonly discovery_srv_name?: string;
  /** The value of `--kube-pod`. */
  readonly kube_pod?: string;
  /** The value of `--kube-context`. */
  readonly kube_context?: string;
  /** The value of `--kubeconfig`. */
  readonly kubeconfig?: string;
  /** The value of `--insecure-transport`. */
  readonly insecure_transport?: boolean;
  /** The value of `--insecure-discovery`. */
  readonly insecure_discovery?: boolean;
  /** The value of `--insecure-skip-tls-verify`. */
  readonly insecure_skip_tls_verify?: boolean;
  /** The value of `--metrics-urls`. */
  readonly metrics_urls?: readonly string[];
  /** The addresses that the context [recognises, but never dials](connection-settings.md#files). */
  readonly known_as?: readonly string[];
  /** In `context ls`, why the context cannot be used. */
  readonly problem?: string;
}

export interface ContextListJson {
  /** All contexts. */
  readonly contexts: readonly ContextJson[];
}
