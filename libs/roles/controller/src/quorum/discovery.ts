import { NO_NODE } from "@moldau/base";
import type { RaftAck } from "@moldau/contracts";
import { EMPTY_LOG, encodeRaftMessage, type RaftMessage } from "@moldau/raft";
import { type ControllerAddress, noContext, type Peers } from "@moldau/rpc";
import { sleep } from "@moldau/timers";
import type { Credentials } from "./history-guard";

const DEADLINE_MS = 1000;

export interface DiscoveryOptions {
  self: ControllerAddress;
  /** The ids under which `peers` knows the addresses in `controller.quorum.bootstrap.servers`. */
  bootstrap: readonly number[];
  peers: Pick<Peers, "quorum">;
  /** Called with each response. */
  onAnswer(ack: RaftAck): void;
}

/**
 * Finds the quorum for a controller that does not know the others. It announces itself at the bootstrap addresses. Any controller
 * responds with the addresses of the voters, and the leader. Kafka uses a Fetch to a voter instead.
 */
export class Discovery {
  readonly #options: DiscoveryOptions;
  #next = 0;
  #waiting = false;

  constructor(options: DiscoveryOptions) {
    this.#options = options;
  }

  /** Sends `message` to the next bootstrap address, unless the last one has not responded yet. */
  send(message: RaftMessage, credentials: Credentials): void {
    const { bootstrap } = this.#options;
    if (this.#waiting || bootstrap.length === 0) return;
    const to = bootstrap[this.#next++ % bootstrap.length]!;
    this.#waiting = true;
    void this.#ask(to, encodeRaftMessage(message), credentials);
  }

  async #ask(to: number, message: Uint8Array, credentials: Credentials): Promise<void> {
    const { self, peers, onAnswer } = this.#options;
    try {
      const ack = await peers
        .quorum(to)
        .step(
          { from: self.id, to: NO_NODE, message, sender: self, ...credentials },
          { ...noContext, callerNodeId: self.id, deadlineMs: DEADLINE_MS },
        );
      onAnswer(ack);
    } catch {
      // No response. The next call tries the next address.
    } finally {
      this.#waiting = false;
    }
  }
}

const ATTEMPTS = 3;
const PAUSE_MS = 300;

/**
 * Whether a controller at the bootstrap addresses knows of a cluster. A controller asks before it starts a new cluster as its only voter,
 * since it may have lost its disk. An address that does not respond to a few attempts is ignored. If that is a mistake, the two
 * clusters have different histories and reject each other's messages.
 */
export async function clusterExists(
  options: Omit<DiscoveryOptions, "onAnswer"> & { clusterId: string },
): Promise<boolean> {
  const { self, bootstrap, clusterId, peers } = options;
  const message = encodeRaftMessage({ type: "observe", from: self.id, to: NO_NODE, term: 0 });
  const ask = async (to: number): Promise<boolean> => {
    for (let i = 0; i < ATTEMPTS; i++) {
      try {
        const ack = await peers
          .quorum(to)
          .step(
            { from: self.id, to: NO_NODE, clusterId, identity: EMPTY_LOG, message, sender: self },
            { ...noContext, callerNodeId: self.id, deadlineMs: DEADLINE_MS },
          );
        return ack.controllers !== undefined;
      } catch {
        await sleep(PAUSE_MS);
      }
    }
    return false;
  };
  return (await Promise.all(bootstrap.map(ask))).includes(true);
}
