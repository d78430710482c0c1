/**
 * A fake cluster for testing commands that visit each member. Each member answers through the fake client for its URLs.
 */
import { type Client, type ClientConfig, ClientError } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { isLockAlarm } from '../../../../src/operations/cluster/index.ts';
import type { AlarmMember, Member, StatusResponse } from '../../../../src/protocol/wire/index.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';

export interface ModelMember {
  readonly id: bigint;
  readonly urls: readonly string[];
  readonly isLearner?: boolean;
  /** If true, the member answers no request. */
  isDown?: boolean;
  /** The member takes status requests without answering, as during a defragmentation. */
  isBusy?: boolean;
  /** The database size in MB. Half of it is free space. */
  size?: number;
  /** The number of entries that are committed but not yet applied. */
  lag?: bigint;
  /** Overrides the response to a defragmentation request. */
  defragment?: () => Promise<object> | ClientError | object;
  /** The error with which a leadership transfer fails. */
  moveLeader?: ClientError;
}

export const timeout = new ClientError('rpc', 'context deadline exceeded', {
  code: StatusCode.DeadlineExceeded,
  obstacle: 'connection',
});
const unanswered = new ClientError('rpc', timeout.message, { code: StatusCode.DeadlineExceeded });
export const connectionLost = new ClientError('rpc', 'transport is closing', { code: StatusCode.Unavailable });

const alreadyCompacted = new ClientError('rpc', 'etcdserver: mvcc: required revision has been compacted', {
  code: StatusCode.OutOfRange,
});

const MB = 1_000_000n;

export class ModelCluster {
  readonly members: readonly ModelMember[];
  leader = 1n;
  alarms: AlarmMember[] = [];
  quota = 1000n * MB;
  revision = 419n;
  /** The stored keys. The model supports at most one key. */
  keys: { readonly key: Buffer; readonly value: Buffer }[] = [];
  compacted = 0n;
  /** The changes made to the cluster, in order, such as `defragment m2` and `lead m2`. */
  readonly events: string[] = [];

  constructor(members: readonly ModelMember[]) {
    this.members = members;
  }

  /** Whether the free half of each database is history until the first compaction. */
  needsCompaction = false;

  static of(size: number): ModelCluster {
    const ids = Array.from({ length: size }, (_, at) => BigInt(at + 1));
    return new ModelCluster(ids.map((id) => ({ id, urls: [`http://m${id}:1`] })));
  }

  member(name: string): ModelMember {
    return this.members.find(({ id }) => name === `m${id}`)!;
  }

  /** Returns the client for these endpoints. The first endpoint that is up answers. */
  client = (config: ClientConfig): Client => {
    const named = this.members.filter(({ urls }) => urls.some((url) => config.endpoints.includes(url)));
    const member = named.find(({ isDown }) => isDown !== true);
    return fakeClient({ endpoints: config.endpoints, ...(member === undefined ? silent : this.#stubs(member)) });
  };

  #stubs(member: ModelMember): Stubs {
    return {
      cluster: { memberList: () => ({ header: { cluster_id: 1n }, members: this.members.map(listed) }) },
      auth: { roleList: {} },
      lease: { leaseGrant: {}, leaseRevoke: {}, leaseTimeToLive: { TTL: -1n } },
      kv: {
        range: ({ key }) => {
          const [first] = this.keys;
          const kvs = first !== undefined && Buffer.from(key ?? '').compare(first.key) <= 0 ? this.keys : [];
          return { header: { revision: this.revision }, kvs, count: BigInt(kvs.length) };
        },
        compact: ({ revision = 0n }) => {
          this.events.push(`compact ${revision}`);
          return revision > this.compacted ? {} : alreadyCompacted;
        },
      },
      maintenance: {
        alarm: ({ action = 0, memberID = 0n, alarm = 0 }) => {
          if (action === 0) return { alarms: this.alarms };
          if (action === 1) {
            this.alarms.push({ memberID, alarm });
            return {};
          }
          if (!isLockAlarm(memberID)) this.events.push(`disarm m${memberID}`);
          this.alarms = this.alarms.filter((each) => each.memberID !== memberID || each.alarm !== alarm);
          return {};
        },
        status: () => (member.isDown === true ? timeout : member.isBusy ? unanswered : this.#status(member)),
        defragment: () => {
          this.events.push(`defragment m${member.id}`);
          if (member.defragment !== undefined) return member.defragment();
          member.size = (member.size ?? 100) / 2;
          return {};
        },
        moveLeader: ({ targetID = 0n }) => {
          if (member.moveLeader !== undefined) return member.moveLeader;
          this.events.push(`lead m${targetID}`);
          this.leader = targetID;
          return {};
        },
      },
    };
  }

  #status({ id, size = 100, lag = 0n, isLearner = false }: ModelMember): Partial<StatusResponse> {
    const dbSize = BigInt(size) * MB;
    return {
      header: { cluster_id: 1n, member_id: id, revision: 1n, raft_term: 1n },
      leader: this.leader,
      dbSize,
      dbSizeInUse: this.needsCompaction && this.compacted === 0n ? dbSize : dbSize / 2n,
      dbSizeQuota: this.quota,
      raftIndex: 1000n,
      raftAppliedIndex: 1000n - lag,
      isLearner,
    };
  }
}

const listed = ({ id, urls, isLearner = false }: ModelMember): Partial<Member> => ({
  ID: id,
  name: `m${id}`,
  clientURLs: [...urls],
  isLearner,
});

const silent: Stubs = {
  cluster: { memberList: () => timeout },
  maintenance: { alarm: () => timeout, status: () => timeout, defragment: () => timeout },
};
