import { KafkaError } from "@moldau/base";
import type { AppendResult } from "@moldau/contracts";

/** The most requests that an idempotent producer has in flight on a connection (KIP-98). */
const IN_FLIGHT_MAX = 5;

/** One Produce request in the window of its connection. */
export interface WindowPlace {
  readonly number: number;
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
  readonly #places: WindowPlace[] = [];
  #count = 0;

  enter(appended: Promise<unknown>): WindowPlace {
    const number = this.#count++;
    return (this.#places[number % IN_FLIGHT_MAX] = { number, appended, missed: undefined });
  }

  /** Call this as soon as `appended` has settled, with what the leaders have answered. */
  note(place: WindowPlace, results: readonly AppendResult[]): void {
    for (const result of results) {
      const { errorCode } = result;
      if (errorCode !== KafkaError.NOT_LEADER_OR_FOLLOWER && errorCode !== KafkaError.REQUEST_TIMED_OUT) continue;
      (place.missed ??= new Set()).add(keyOf(result));
    }
  }

  /** Waits for the requests before this one. The result tells whether one of them has missed the leader of a partition. */
  async missedBefore({ number }: WindowPlace): Promise<(partition: Partition) => boolean> {
    const earlier = this.#places.filter((place) => place.number < number);
    await Promise.allSettled(earlier.map((place) => place.appended));
    return (partition) => earlier.some((place) => place.missed?.has(keyOf(partition)));
  }
}
