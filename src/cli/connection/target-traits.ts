/** How a command uses its cluster. Commands declare this, so that the code that connects them need not know their names. */
export interface TargetTraits {
  /**
   * What several endpoints mean. By default, any of them may serve the command.
   * - `each`: the command reports on each endpoint separately, so the endpoints may belong to different clusters.
   * - `compared`: the command examines all endpoints, and reports itself if they belong to different clusters.
   * - `one`: the command copies the data of one member.
   */
  readonly endpointUse?: 'each' | 'compared' | 'one';
  /**
   * The command checks whether the members respond in time. With `--kube-pod`, all port-forwards are opened first, so
   * that kubectl's start-up is not counted.
   */
  readonly surveysMembers?: boolean;
  /** The command saves the cluster's data or gives a verdict, so its result would mislead if it were about another cluster. */
  readonly savesOrJudges?: boolean;
  /** The command copies the cluster's data, so that a mix-up of clusters may show only when the copy is needed. */
  readonly savesData?: boolean;
  /** The command prints the member list, so `--kube-pod` must leave the advertised URLs unchanged. */
  readonly printsMemberUrls?: boolean;
  /** The command also runs if the pod of `--kube-pod` is not running. */
  readonly examinesStoppedPod?: boolean;
}
