import { KafkaError } from "@moldau/base";
import type { AppendResult } from "@moldau/contracts";

/** The most requests that an idempotent producer has in flight on a connection (KIP-98). */
const IN_FLIGHT_MAX = 5;

interface Request {
  /** Settles when the request has all its results. */
  readonly appended: Promise<unknown>;
  /** The partitions whose leader was gone or did not answer. */
  missed: Set<string> | undefined;
}

type Partition = Pick<AppendResult, "topicId" | "partition">;
const keyOf = ({ topicId, partition }: Partition): string => `${topicId} ${partition}`;

export function isSequenceGap({ errorCode }: AppendResult): boolean {
  return errorCode === KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER || errorCode === KafkaError.UNKNOWN_PRODUCER_ID;
}

/**
 * The last Produce requests of a connection: those that its client may have sent without knowing the answers to the others. While a leader
 * moves, one of them can fail at the old leader and the next one reach the new leader, which sees a gap in the sequence.
 */
export class AppendWindow {
  #last: readonly Request[] = [];

  enter(appended: Promise<unknown>): WindowPlace {
    const earlier = this.#last;
    const own: Request = { appended, missed: undefined };
    this.#last = [own, ...earlier.slice(0, IN_FLIGHT_MAX - 2)];
    return new WindowPlace(own, earlier);
  }
}

/** One request with those before it. It keeps them, since the window moves on while the request waits for its leader. */
class WindowPlace {
  constructor(
    private readonly own: Request,
    private readonly earlier: readonly Request[],
  ) {}

  /** Call this as soon as the request has its results. */
  note(results: readonly AppendResult[]): void {
    for (const result of results) {
      const { errorCode } = result;
      if (errorCode !== KafkaError.NOT_LEADER_OR_FOLLOWER && errorCode !== KafkaError.REQUEST_TIMED_OUT) continue;
      (this.own.missed ??= new Set()).add(keyOf(result));
    }
  }

  /** Waits for the requests before this one. The result tells whether one of them has missed the leader of a partition. */
  async missedBefore(): Promise<(partition: Partition) => boolean> {
    await Promise.allSettled(this.earlier.map(({ appended }) => appended));
    return (partition) => this.earlier.some(({ missed }) => missed?.has(keyOf(partition)));
  }
}
