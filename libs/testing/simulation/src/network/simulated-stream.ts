import type { NodeId } from "@moldau/base";
import type { StreamReceiver, StreamSender } from "@moldau/rpc";
import type { SimulatedProcess } from "../node/process";
import type { VirtualTime } from "../time/virtual-time";
import type { Trace } from "../trace";

/** What a stream needs of the network. */
interface StreamNetwork {
  readonly time: VirtualTime;
  readonly trace: Trace;
  readonly silenceMs: number;
  /** Whether a message that is sent now gets lost. */
  loses(from: NodeId, to: NodeId): boolean;
  send(from: SimulatedProcess, to: SimulatedProcess, arrive: () => void): void;
  watch(from: SimulatedProcess, to: SimulatedProcess, broken: (why: string) => void): () => void;
}

interface End {
  readonly process: SimulatedProcess;
  receiver: StreamReceiver | undefined;
  isClosed: boolean;
  /** One of its messages was lost. As with TCP, no later one arrives; the other direction works until the silence is noticed. */
  isCutOff: boolean;
}

/** A replication stream. Its ends notice a failure at different times. Released memory is overwritten, as a pool would do. */
export class SimulatedStream {
  constructor(
    private readonly network: StreamNetwork,
    private readonly processes: { follower: SimulatedProcess; leader: SimulatedProcess | undefined },
  ) {}

  open(receiver: StreamReceiver): StreamSender {
    const { network, processes } = this;
    const follower: End = { process: processes.follower, receiver, isClosed: false, isCutOff: false };
    if (processes.leader === undefined) {
      this.#closeLater(follower, 1, "connection refused");
      return { send: () => undefined, close: () => undefined };
    }
    const leader: End = { process: processes.leader, receiver: undefined, isClosed: false, isCutOff: false };
    const unwatch = network.watch(follower.process, leader.process, (why) => {
      unwatch();
      for (const end of [follower, leader]) this.#closeLater(end, 0, why);
    });
    const toFollower = this.#sender(leader, follower);
    this.#transmit(follower, leader, () => {
      const accept = leader.process.services.streamAcceptor;
      if (accept === undefined) toFollower.close("not started yet");
      else leader.receiver = accept(follower.process.nodeId, toFollower);
    });
    return this.#sender(follower, leader);
  }

  #sender(from: End, to: End): StreamSender {
    return {
      send: (pieces) => {
        if (from.isClosed) return;
        const message = Buffer.concat(pieces);
        this.#transmit(from, to, () => {
          this.network.trace.note(this.network.time.nowMs, "stream", from.process.nodeId, to.process.nodeId);
          to.receiver?.onMessage(message, () => message.fill(0xee));
        });
      },
      close: (reason) => {
        if (from.isClosed) return;
        this.#transmit(from, to, () => this.#close(to, "the peer closed the connection"));
        from.isClosed = true;
        this.network.time.after(0, () => from.receiver?.onClose(reason), from.process.owner);
      },
    };
  }

  #transmit(from: End, to: End, arrive: () => void): void {
    const { network } = this;
    if (from.isCutOff) return;
    if (network.loses(from.process.nodeId, to.process.nodeId)) {
      from.isCutOff = true;
      this.#closeLater(to, network.silenceMs, "the connection is silent");
      this.#closeLater(from, 2 * network.silenceMs, "the connection is silent");
      return;
    }
    network.send(from.process, to.process, () => {
      if (!to.isClosed) arrive();
    });
  }

  #closeLater(end: End, afterMs: number, reason: string): void {
    if (end.process.alive) this.network.time.after(afterMs, () => this.#close(end, reason), end.process.owner);
  }

  #close(end: End, reason: string): void {
    if (end.isClosed) return;
    end.isClosed = true;
    end.receiver?.onClose(reason);
  }
}
