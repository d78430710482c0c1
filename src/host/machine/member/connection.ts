/** How to connect to a member. The fields have the names of etcdctl's flags. */
export interface NodeConnection {
  readonly endpoints?: readonly string[];
  readonly metricsUrls?: readonly string[];
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly user?: string;
  readonly password?: string;
}
