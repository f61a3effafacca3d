import { firstOwnProducerId } from "@moldau/metadata";
import type { RoleContext } from "./role";

/** A range of producer ids that the controller has allocated to this process. */
export interface ProducerIdBlock {
  first: number;
  count: number;
}

/**
 * Hands out producer ids from blocks that the controller allocates. The rest of a block is lost when the process stops; there are
 * 2^63 ids.
 */
export class ProducerIds {
  private next = 0;
  private end = 0;
  private refill: Promise<void> | undefined;

  /** `lowest` returns the lowest usable id; a block below it is discarded. It rises when the cluster gets its first mirror. */
  constructor(
    private readonly allocate: () => Promise<ProducerIdBlock>,
    private readonly lowest: () => number = () => 0,
  ) {}

  /** Returns a unique producer id. Rejects if the controller cannot be reached. */
  async take(): Promise<number> {
    while (this.next >= this.end || this.next < this.lowest()) {
      // One request to the controller serves every producer that waits.
      this.refill ??= this.allocate()
        .then(({ first, count }) => {
          this.next = first;
          this.end = first + count;
        })
        .finally(() => (this.refill = undefined));
      await this.refill;
    }
    return this.next++;
  }
}

/** Producer ids for a role, allocated by the active controller. */
export function startProducerIds(
  context: Pick<RoleContext<"coordinator" | "gateway">, "peers" | "nodeId" | "observer">,
): ProducerIds {
  const { peers, nodeId, observer } = context;
  const allocate = async () => {
    const reply = await peers
      .controller()
      .allocateProducerIds({ nodeId, nodeEpoch: -1 }, { traceparent: "", deadlineMs: 10_000, callerNodeId: nodeId });
    if (reply.errorCode !== 0) throw new Error(`the controller returned no producer ids: error ${reply.errorCode}`);
    return { first: reply.firstProducerId, count: reply.count };
  };
  return new ProducerIds(allocate, () => firstOwnProducerId(observer.image));
}
