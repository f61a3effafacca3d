import type { ReadResult } from "@moldau/contracts";
import { BrokerSubscription, FetchMarks } from "@moldau/roles-gateway";
import type { Client } from "./client";

interface Leader {
  readonly leader: number;
  readonly leaderEpoch: number;
}

/** Continues a consumer's reads of one partition with a gateway's subscription, so that both of its ends meet the faults. */
export class SubscribedReads {
  readonly #marks = new FetchMarks(0);
  #followed: { subscription: BrokerSubscription; result: ReadResult; from: Leader } | undefined;

  constructor(
    private readonly client: Client,
    private readonly isolationLevel: number,
  ) {}

  follow(result: ReadResult, { leader, leaderEpoch }: Leader): void {
    const { peers, options } = this.client;
    const subscription = new BrokerSubscription({
      subscriptionId: Math.floor(options.random.next() * Number.MAX_SAFE_INTEGER),
      isolationLevel: this.isolationLevel,
      rackId: "",
      callerNodeId: options.nodeId,
      broker: () => peers.broker(leader),
      clock: { monotonicMs: () => options.time.nowMs },
      memory: { bytes: 0 },
      marks: this.#marks,
      onReceived: () => undefined,
    });
    subscription.follow([{ result, leaderEpoch }]);
    this.#followed = { subscription, result, from: { leader, leaderEpoch } };
  }

  /** The next records, and the leader that has sent them. If none arrive in time, the subscription ends. */
  async read(fetchOffset: number, waitMs: number): Promise<(Leader & { result: ReadResult }) | undefined> {
    if (this.#followed === undefined) return undefined;
    const { subscription, result: first, from } = this.#followed;
    const tail = subscription.tailOf(first.topicId, first.partition);
    const mark = this.#marks.next();
    subscription.confirm({ onConfirmed: () => undefined }, mark);
    const isConfirmed = () => subscription.confirmedMark >= mark;
    // Polling lets several updates share a result.
    for (let polls = 0; polls < 4 && (!isConfirmed() || tail?.endOffset === fetchOffset); polls++)
      await this.client.sleep(waitMs / 4);
    const result = isConfirmed() ? tail?.read(fetchOffset, this.client.options.time.nowMs) : undefined;
    if (result?.records.length) return { result, ...from };
    subscription.end();
    this.#followed = undefined;
    return undefined;
  }
}
