import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { MemberNetwork } from '../../../../src/embed/network/index.ts';
import { seededRandom } from '../../../../src/embed/random.ts';
import type { PeerLink, PeerReceiver, PeerService } from '../../../../src/server/member/index.ts';
import { type Message, message } from '../../../../src/server/raft/index.ts';

/** A fake member that only records what it receives. */
export interface Station {
  readonly id: bigint;
  readonly link: PeerLink;
  /** The `index` fields of the received messages. Tests use that field to number messages. */
  readonly heard: bigint[];
  readonly events: string[];
  readonly images: string[];
  /** Sends a message with this number. */
  say(to: bigint, number: number): void;
}

export interface Stations {
  readonly clock: VirtualClock;
  readonly network: MemberNetwork;
  readonly station: (
    id: bigint,
    options?: { readonly clusterId?: bigint; readonly service?: Partial<PeerService> },
  ) => Station;
}

const refuse = (): Promise<never> => Promise.reject(new Error('not asked in this test'));

const NO_SERVICE: PeerService = {
  leaseRenew: refuse,
  leaseTimeToLive: refuse,
  promote: refuse,
  hashKv: refuse,
  versions: refuse,
  cluster: refuse,
  downgradeEnabled: refuse,
};

/**
 * Creates members 1, 2, and so on, on one network with a virtual clock. Each member knows those that joined before it.
 */
export function makeStations(seed = 1): Stations {
  const clock = new VirtualClock();
  const network = new MemberNetwork(clock, seededRandom(seed));
  const links: [bigint, PeerLink][] = [];
  return {
    clock,
    network,
    station(id, { clusterId = 7n, service = {} } = {}) {
      const heard: bigint[] = [];
      const events: string[] = [];
      const images: string[] = [];
      const receiver: PeerReceiver = {
        message: (m) => void heard.push(m.index),
        unreachable: (other) => void events.push(`unreachable ${other}`),
        removed: () => void events.push('removed'),
        isRemoved: () => false,
        async snapshot(m, image) {
          const chunks: Uint8Array[] = [];
          for await (const chunk of image) chunks.push(chunk);
          images.push(`${m.index}:${Buffer.concat(chunks).toString()}`);
        },
        service: { ...NO_SERVICE, ...service },
      };
      const link = network.join({ id, clusterId, peerUrls: [`http://m${id}`] }, receiver);
      for (const [otherId, other] of links) {
        other.addPeer(id, [`http://m${id}`]);
        link.addPeer(otherId, [`http://m${otherId}`]);
      }
      links.push([id, link]);
      return { id, link, heard, events, images, say: (to, number) => link.send([appMessage(id, to, number)]) };
    },
  };
}

export const appMessage = (from: bigint, to: bigint, number: number): Message =>
  message('MsgApp', { from, to, index: BigInt(number), term: 1n });

/** Waits a few turns of the event loop, so that all messages without a delay arrive. */
export async function settle(turns = 5): Promise<void> {
  for (let turn = 0; turn < turns; turn++) await new Promise((resolve) => setImmediate(resolve));
}
