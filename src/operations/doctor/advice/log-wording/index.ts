/**
 * What each rule of the log means, and what to do about it. A line alone is weak evidence, so no fix here discards data.
 * No fix has a value from the log either, because anybody who can write to etcd can influence the log.
 */
import type { RuleName } from '../../../../host/etcd-log/index.ts';
import { clusterWordings } from './cluster.ts';
import { memberWordings } from './member.ts';
import type { Wordings } from './wording.ts';

export const wordings: Record<RuleName, Wordings[string]> = { ...memberWordings, ...clusterWordings };
