import { KafkaError } from "@moldau/base";
import { HEADER_BYTES, Layout } from "@moldau/record-batch";
import { AppendOrder, type SequencedBatch } from "../../../../libs/roles/gateway/src/routing/append-order";
import { expect, type Scenario } from "./scenario";

const LEADER_EPOCH = 3;

/** Enters a request with one record of producer 0, for a leader that accepts any first sequence number. */
function enter(order: AppendOrder, baseSequence: number): SequencedBatch {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeInt32BE(baseSequence, Layout.baseSequence);
  order.beginRequest();
  return order.enter("orders", 0, header, false)!;
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "a producer's second batch waits for the response to its first": () => {
    const order = new AppendOrder();
    const first = enter(order, 0);
    const second = enter(order, 1);
    const third = enter(order, 2);
    first.noteSent(LEADER_EPOCH);
    expect(second.mustWait(LEADER_EPOCH), "the second batch waits, because the leader may have missed the first");
    first.complete(KafkaError.NONE);
    second.noteSent(LEADER_EPOCH);
    expect(!third.mustWait(LEADER_EPOCH), "later batches are pipelined");
  },
};
