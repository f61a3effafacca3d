import { KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import type { Phases } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import type { CallContext } from "@moldau/rpc";
import type { AclOperation } from "@moldau/security";
import { type Call, callContext } from "../requests/call";
import { mayUse, TOPIC_DENIED } from "../requests/authorization";
import { isFailure } from "../requests/failures";
import { noteFailure } from "../requests/request-trace";
import { askLeader, type Broker } from "./ask-leader";
import { codeOf, deadlineFor } from "./forward";
import type { Gateway } from "../gateway";
import { groupByNode, routeToLeader } from "./routes";

/** How an API asks the leaders of its partitions. */
export interface PerLeader<Item extends { topic: string; partition: number }, Result extends { errorCode: number }> {
  items: readonly Item[];
  /** Asks one leader; results in the order of `items`. */
  ask(
    broker: Broker,
    items: (Item & { topicId: string })[],
    context: CallContext,
  ): Promise<{ partitions: Result[]; phases?: Phases | undefined }>;
  /** What the client must be allowed to do with each topic. */
  needs?: AclOperation;
  failed(item: Item, error: KafkaErrorCode): Result;
  /** The error code if this leader is not to be asked about the item. */
  refusal?(item: Item, leaderId: NodeId): KafkaErrorCode | undefined;
}

/**
 * Splits partitions by leader, asks each leader once, and returns the results in the order of the items. Partitions without a
 * leader that can be reached get the code that makes a client refresh its metadata.
 */
export async function perLeader<
  Item extends { topic: string; partition: number },
  Result extends { errorCode: number },
>(call: Call, gateway: Gateway, timeoutMs: number, api: PerLeader<Item, Result>): Promise<Result[]> {
  const entries: Entry<Item, Result>[] = [];
  const turn = new LoopTurn(gateway.clock);
  let last: { topic: string; isDenied: boolean } | undefined;
  for (const item of api.items) {
    if (turn.isOver()) await turn.next();
    if (api.needs !== undefined && (last === undefined || item.topic !== last.topic)) {
      last = { topic: item.topic, isDenied: !mayUse(call, gateway, api.needs, item.topic) };
    }
    if (last?.isDenied === true) {
      entries.push({ item, leaderId: -1, result: api.failed(item, TOPIC_DENIED) });
      continue;
    }
    const route = routeToLeader(gateway.image, { name: item.topic }, item.partition);
    const error = route.error ?? api.refusal?.(item, route.leaderId);
    if (error !== undefined) entries.push({ item, leaderId: -1, result: api.failed(item, error) });
    else if (route.error === undefined)
      entries.push({ item: { ...item, topicId: route.topicId }, leaderId: route.leaderId, result: undefined });
  }
  const routed = entries.filter(({ result }) => result === undefined) as RoutedEntry<Item, Result>[];
  const context = callContext(call, gateway, deadlineFor(timeoutMs));
  await Promise.all(
    [...groupByNode(routed, ({ leaderId }) => leaderId)].map(([leaderId, asked]) =>
      askLeader(call, gateway, leaderId, asked, {
        async ask(broker, hop) {
          const items = asked.map(({ item }) => item);
          const { partitions, phases } = await api.ask(broker, items, context);
          hop.end(phases);
          return partitions;
        },
        missing: ({ item }) => api.failed(item, KafkaError.UNKNOWN_SERVER_ERROR),
        failed: ({ item }, unavailable, error) =>
          api.failed(item, unavailable ? KafkaError.NOT_LEADER_OR_FOLLOWER : codeOf(error)),
      }),
    ),
  );
  const failed = entries.find(({ result }) => isFailure(call, result!.errorCode));
  if (failed !== undefined) {
    const nodeId = failed.leaderId < 0 ? gateway.context.nodeId : failed.leaderId;
    noteFailure(call, failed.result!.errorCode, failed.item.topic, nodeId);
  }
  return entries.map(({ result }) => result!);
}

interface Entry<Item, Result> {
  item: Item;
  leaderId: NodeId;
  result: Result | undefined;
}

type RoutedEntry<Item, Result> = Entry<Item & { topicId: string }, Result>;
