import type { NodeId } from "@moldau/base";
import type { ServedRecords, SubscribeReply, SubscribeRequest } from "@moldau/contracts";
import { SILENCE_MS } from "@moldau/fetch";
import type { CallContext } from "@moldau/rpc";
import type { BrokerCore } from "../broker-core";
import { GatewaySubscription } from "./gateway-subscription";

/**
 * Serves `Broker.Subscribe`. A subscription is a gateway's standing request for the new records and offsets of the
 * partitions that it caches. It consists of numbered calls, and ends if one is out of sequence.
 */
export class GatewaySubscriptions {
  readonly #byId = new Map<number, { subscription: GatewaySubscription; callerNodeId: NodeId }>();
  readonly #byCaller = new Map<NodeId, readonly GatewaySubscription[]>();
  #isStopped = false;

  constructor(private readonly core: BrokerCore) {}

  readonly subscribe = (request: SubscribeRequest, call: CallContext): Promise<SubscribeReply> => {
    const { subscriptionId, sequence, ends } = request;
    for (const served of request.served) this.#count(served);
    const subscription = this.#byId.get(subscriptionId)?.subscription ?? this.#open(request, call);
    if (subscription?.nextSequence === sequence && !ends) return subscription.serve(request, call);
    this.#end(subscriptionId);
    return Promise.resolve({ updates: [], hasEnded: true });
  };

  /**
   * Passes on the fetch mark of a gateway's append. The mark counts the Fetch requests that the gateway has received, and
   * the next update returns it to show for which of them the cache is recent enough.
   */
  noteFetchMark(callerNodeId: NodeId, fetchMark: number): void {
    const subscriptions = this.#byCaller.get(callerNodeId);
    if (subscriptions !== undefined) for (const each of subscriptions) each.noteFetchMark(fetchMark);
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of this.#byId.keys()) this.#end(id);
  }

  #open(request: SubscribeRequest, { callerNodeId }: CallContext): GatewaySubscription | undefined {
    if (request.sequence > 0 || this.#isStopped) return undefined;
    const subscription = new GatewaySubscription(this.core, request);
    this.#byId.set(request.subscriptionId, { subscription, callerNodeId });
    // Callers without an id cannot be told apart, and each has its own marks.
    if (callerNodeId >= 0)
      this.#byCaller.set(callerNodeId, [...(this.#byCaller.get(callerNodeId) ?? []), subscription]);
    this.#endIfSilent(request.subscriptionId, -1);
    return subscription;
  }

  #endIfSilent(id: number, earlierSequence: number): void {
    const sequence = this.#byId.get(id)?.subscription.nextSequence;
    if (sequence === undefined || sequence === earlierSequence) this.#end(id);
    else this.core.timers.after(SILENCE_MS, () => this.#endIfSilent(id, sequence));
  }

  #end(id: number): void {
    const known = this.#byId.get(id);
    if (known === undefined) return;
    const { subscription, callerNodeId } = known;
    subscription.end();
    this.#byId.delete(id);
    const others = this.#byCaller.get(callerNodeId)?.filter((each) => each !== subscription) ?? [];
    if (others.length > 0) this.#byCaller.set(callerNodeId, others);
    else this.#byCaller.delete(callerNodeId);
  }

  /** A topic's metrics count what consumers receive, however many of them share an update. */
  #count({ topicId, partition, fetches, sizeBytes }: ServedRecords): void {
    const hosted = this.core.partitions.get(topicId, partition);
    if (hosted === undefined) return;
    hosted.cells.fetchRequests.value += fetches;
    hosted.cells.bytesOut.value += sizeBytes;
    this.core.load.noteConsumed(hosted, sizeBytes);
  }
}
