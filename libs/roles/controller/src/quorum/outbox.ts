import type { NodeId } from "@moldau/base";
import type { RaftAck, RaftEnvelope } from "@moldau/contracts";
import { encodeRaftMessage, type RaftMessage } from "@moldau/raft";
import { type ControllerAddress, noContext, type Peers } from "@moldau/rpc";
import type { Credentials } from "./history-guard";

/** Concurrent calls: enough for raft's window of appends. Further messages wait. */
const CALLS_MAX = 32;
const WAITING_MAX = 256;
const WAITING_BYTES_MAX = 8 * 1024 * 1024;
/** After this time, a call to a peer that does not respond is abandoned. */
const DEADLINE_MS = 2000;

/**
 * Sends one-way messages to one peer, in order. The queue is limited. Messages that do not fit or do not arrive are dropped, since raft
 * repeats them if necessary. Messages are encoded immediately, so that they cannot change while they wait.
 */
export class Outbox {
  readonly #to: NodeId;
  readonly #onAnswer: (ack: RaftAck) => void;
  readonly #from: NodeId;
  readonly #peers: Pick<Peers, "quorum">;
  readonly #self: ControllerAddress | undefined;
  #waiting: { bytes: Uint8Array; announces: boolean; credentials: Credentials }[] = [];
  #waitingBytes = 0;
  #calls = 0;
  #closed = false;
  /** Messages dropped since start. */
  dropped = 0;

  constructor(options: {
    from: NodeId;
    to: NodeId;
    onAnswer: (ack: RaftAck) => void;
    peers: Pick<Peers, "quorum">;
    /** This node's address, sent with `observe` messages, since the receiver may not know it. */
    self: ControllerAddress | undefined;
  }) {
    this.#self = options.self;
    this.#from = options.from;
    this.#to = options.to;
    this.#onAnswer = options.onAnswer;
    this.#peers = options.peers;
  }

  send(message: RaftMessage, credentials: Credentials): void {
    if (this.#closed) return;
    if (this.#waiting.length >= WAITING_MAX || this.#waitingBytes >= WAITING_BYTES_MAX) {
      this.dropped++;
      return;
    }
    const bytes = encodeRaftMessage(message);
    this.#waiting.push({ bytes, announces: message.type === "observe", credentials });
    this.#waitingBytes += bytes.length;
    this.#flush();
  }

  #flush(): void {
    while (this.#calls < CALLS_MAX) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      const { bytes: message, announces, credentials } = next;
      this.#waitingBytes -= message.length;
      this.#calls++;
      const envelope = { from: this.#from, to: this.#to, message, ...credentials };
      void this.#call(announces && this.#self !== undefined ? { ...envelope, sender: this.#self } : envelope);
    }
  }

  async #call(envelope: RaftEnvelope): Promise<void> {
    try {
      const ack = await this.#peers
        .quorum(this.#to)
        .step(envelope, { ...noContext, callerNodeId: this.#from, deadlineMs: DEADLINE_MS });
      this.#onAnswer(ack);
    } catch {
      // The peer is unreachable or rejected the call. Raft tolerates lost messages.
      this.dropped++;
    } finally {
      this.#calls--;
      this.#flush();
    }
  }

  close(): void {
    this.#closed = true;
    this.#waiting = [];
    this.#waitingBytes = 0;
  }
}
