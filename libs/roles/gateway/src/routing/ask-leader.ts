import type { NodeId } from "@moldau/base";
import type { BrokerDefinition } from "@moldau/contracts";
import type { PeerUnavailable, ServiceFor } from "@moldau/rpc";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { Hop, type HopKind } from "../requests/hop";
import { visibleError } from "../requests/visible-error";
import { unavailabilityOf } from "./forward";

export type Broker = ServiceFor<typeof BrokerDefinition, "gateway">;

/** How to ask one leader about several partitions. */
export interface LeaderRequest<Item, Result> {
  kind?: HopKind;
  /** Results in the order of the items. If the reply has phases, it ends `hop` with them. */
  ask(broker: Broker, hop: Hop): Promise<readonly Result[]>;
  /** The result of an item that the response leaves out. */
  missing(item: Item): Result;
  /** The result of an item if there is no response. `unavailable` is undefined if the broker failed to process the request. */
  failed(item: Item, unavailable: PeerUnavailable | undefined, error: unknown): Result;
}

/** Asks a leader once about all items. Afterwards each has a result, with a code that the client's version knows. */
export async function askLeader<Result extends { errorCode: number }, Item extends { result: Result | undefined }>(
  call: Call,
  gateway: Gateway,
  leaderId: NodeId,
  items: readonly Item[],
  question: LeaderRequest<Item, Result>,
): Promise<void> {
  const hop = new Hop(call, gateway.clock, question.kind ?? "broker", leaderId);
  try {
    const results = await question.ask(gateway.context.peers.broker(leaderId), hop);
    hop.end();
    items.forEach((item, i) => (item.result = results[i] ?? question.missing(item)));
    for (const { result } of items) result!.errorCode = visibleError(call, result!.errorCode);
  } catch (error) {
    hop.fail(error);
    const unavailable = unavailabilityOf(call, gateway, error, `broker ${leaderId}`);
    for (const item of items) item.result = question.failed(item, unavailable, error);
  }
}
