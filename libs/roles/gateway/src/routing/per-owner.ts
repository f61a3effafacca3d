import type { KafkaErrorCode, NodeId } from "@moldau/base";
import { LoopTurn } from "@moldau/host";
import { Reader, Writer } from "@moldau/protocol";
import type { Call } from "../requests/call";
import { askCoordinator, kafkaCall } from "./forward";
import type { Gateway } from "../gateway";
import { groupByNode, routeToOwner } from "./routes";

/** How an API asks the coordinators that own its groups or transactional ids. */
export interface PerOwner<Request, Result> {
  /** Writes a request for these items only. */
  write(writer: Writer, items: Request[], version: number): void;
  /** Reads the results of a response, one per item. */
  read(reader: Reader, version: number): Result[];
  refused(item: Request, error: KafkaErrorCode): Result;
  keyOf(result: Result): string;
}

/** The most items in one call, so that the coordinator can do other work in between. */
const askedAtOnce = 250;

/**
 * Splits items by the coordinator that owns their shard, asks the owners, and returns the results in the order of the items.
 */
export async function perOwner<Request, Result>(
  call: Call,
  gateway: Gateway,
  shardTopic: string,
  items: readonly Request[],
  idOf: (item: Request) => string,
  codec: PerOwner<Request, Result>,
): Promise<Result[]> {
  const results = new Map<string, Result>();
  // A repeated id gets only one result, because otherwise a short request could cause a very long response.
  const asked = new Set<string>();
  const routed: { item: Request; ownerId: NodeId }[] = [];
  const turn = new LoopTurn(gateway.clock);
  for (const item of items) {
    const id = idOf(item);
    if (!asked.has(id)) {
      asked.add(id);
      const route = routeToOwner(gateway.image, shardTopic, id);
      if (route.error !== undefined) results.set(id, codec.refused(item, route.error));
      else routed.push({ item, ownerId: route.ownerId });
    }
    if (turn.isOver()) await turn.next();
  }
  const ask = async (ownerId: NodeId, owned: readonly Request[]): Promise<void> => {
    const writer = new Writer();
    codec.write(writer, [...owned], call.version);
    const reply = await askCoordinator(call, gateway, ownerId, kafkaCall(call, writer.toBytes()));
    if (reply.error !== undefined) {
      for (const item of owned) results.set(idOf(item), codec.refused(item, reply.error));
    } else {
      for (const result of codec.read(new Reader(reply.body), call.version)) results.set(codec.keyOf(result), result);
    }
  };
  await Promise.all(
    [...groupByNode(routed, ({ ownerId }) => ownerId)].map(async ([ownerId, entries]) => {
      const owned = entries.map(({ item }) => item);
      for (let from = 0; from < owned.length; from += askedAtOnce) {
        if (from > 0) await turn.next();
        await ask(ownerId, owned.slice(from, from + askedAtOnce));
      }
    }),
  );
  return [...asked].flatMap((id) => results.get(id) ?? []);
}
