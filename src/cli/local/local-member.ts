import type { MemberDefinition } from './definition/definition.ts';

/** The etcd member of this node. */
export interface LocalMember {
  /** Such as `kubeadm`. */
  readonly distribution: string;
  readonly definition: MemberDefinition;
}
