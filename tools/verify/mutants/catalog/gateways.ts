import type { Mutant } from "../mutant";

const APPENDS = "libs/roles/gateway/src/routing/partition-appends.ts";
const ORDER = "libs/roles/gateway/src/routing/append-order.ts";
const inSimulation = { arena: "cluster", profile: "gateway" } as const;

/** Faults in how a gateway orders and resends the batches of a Produce request. */
export const gatewayMutants: readonly Mutant[] = [
  {
    name: "gateway-resends-without-sequence",
    ...inSimulation,
    file: APPENDS,
    find: "sequenced !== undefined &&\n        result!.errorCode",
    replace: "result!.errorCode",
    breaks: ["duplicate"],
    why: "the old leader may have written and replicated the batch, and the new one recognises only those with a sequence number",
  },
  {
    name: "gateway-acknowledges-failed-resend",
    ...inSimulation,
    file: APPENDS,
    find: "if (!hasFailed(resend)) moved[i]!.result = resend.result;",
    replace: "moved[i]!.result = { ...resend.result!, errorCode: KafkaError.NONE };",
    breaks: ["lost-write", "inconsistent-offsets", "nonmonotonic-send"],
    why: "the new leader may reject the batch too",
  },
  {
    name: "gateway-completes-batch-before-resend",
    ...inSimulation,
    file: APPENDS,
    find: "await this.#sendInOrder(resends);",
    replace: "for (const each of resends) each.sequenced!.complete(KafkaError.NONE);\n await this.#send(resends);",
    breaks: ["lost-write", "sequence-refused"],
    why: "a batch is complete only after its resend; before that, its successors must not pass it",
  },
  {
    name: "gateway-pipelines-behind-first-batch",
    ...inSimulation,
    file: ORDER,
    find: "if (predecessor.#introducesProducer) return true;",
    replace: "",
    breaks: ["lost-write"],
    direct: "a producer's second batch waits for the response to its first",
    why: "a leader that has missed a producer's first batch accepts the second, whose success acknowledges both",
  },
  {
    name: "gateway-sends-after-failed-predecessor",
    ...inSimulation,
    file: APPENDS,
    find: "const earlierError = item.sequenced?.predecessor?.retriableError;",
    replace: "const earlierError = undefined;",
    breaks: ["lost-write"],
    why: "the successor of a batch that the client has to send again would be written before it",
  },
  {
    name: "gateway-shows-sequence-gap",
    ...inSimulation,
    file: APPENDS,
    find: "await this.#hideSequenceGaps(items);",
    replace: "",
    breaks: ["sequence-refused"],
    why: "librdkafka reacts to a gap by bumping its epoch, and writes again what the old leader has written",
  },
  {
    name: "gateway-trusts-addressed-leader",
    ...inSimulation,
    file: APPENDS,
    find: "sequenced?.mayHaveOvertaken === true || ",
    replace: "",
    breaks: ["sequence-refused"],
    why: "a client that has addressed the leader sees a gap too, if its earlier batch did not get there",
  },
];
