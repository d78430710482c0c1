/** How a command uses its cluster. Commands declare this, so that the code that connects them need not know their names. */
export interface TargetTraits {
  /**
   * What several endpoints mean. By default, any of them may serve the command.
   * - `each`: the command reports on each endpoint separately, so the endpoints may belong to different clusters.
   * - `all`: like `each`, and an endpoint that stands after a space or a line break counts too.
   * - `compared`: the command examines all endpoints, and reports itself if they belong to different clusters.
   * - `one`: the command copies the data of one member.
   */
  readonly endpointUse?: 'each' | 'all' | 'compared' | 'one';
  /**
   * The command checks whether the members respond in time. With `--kube-pod`, all port-forwards are opened first, so
   * that kubectl's start-up is not counted.
   */
  readonly surveysMembers?: boolean;
  /**
   * Set if the result would mislead if it were about another cluster.
   * - `save`: the command copies the cluster's data, so that a mix-up of clusters may show only when the copy is needed.
   * - `verdict`: the command judges the cluster.
   * - `health`: a verdict on the endpoints, which must not pass in silence if it leaves out an endpoint that the user has named.
   */
  readonly purpose?: 'save' | 'verdict' | 'health';
  /** The command prints the member list, so `--kube-pod` must leave the advertised URLs unchanged. */
  readonly printsMemberUrls?: boolean;
}
