// The steps of the joins of two tables. Their names are Java's. Source: KTableImpl.doJoin and doJoinOnForeignKey.
import {
  type ForeignKeyJoin,
  notifySubscribers,
  resolveResponses,
  respondToSubscriptions,
  sendSubscriptions,
  storeSubscriptions,
} from "../operators/foreign-key-join";
import { type Response, responseSerde, subscriptionSerde } from "../operators/foreign-key-messages";
import { openSubscriptions } from "../operators/open-subscriptions";
import type { Joiner, ValueFunction } from "../operators/stateless";
import { joinedView, type JoinType, rowOf, tableJoinMerge, tableJoinSide } from "../operators/table-join";
import type { Format } from "../serdes/codec";
import type { AnySerde } from "../serdes/serde";
import { Serdes } from "../serdes/serdes";
import { checkedName, internalStore } from "../stores/definitions";
import { addStep, copartition, requireSerdes, through } from "./flow";
import type { ForeignKeyJoined } from "./options";
import { type AnyDerived, sourceTable, stepNameOf, stored, type TableFlow, tableStore } from "./table-flow";

/**
 * Adds a join on the primary key: one step for each side, which looks up the other table, and a step that merges their
 * results.
 */
export function joinTables(
  left: TableFlow,
  right: TableFlow,
  type: JoinType,
  joiner: Joiner,
  options: AnyDerived,
): TableFlow {
  const { graph } = left;
  const given = stepNameOf(options);
  const name = graph.name("KTABLE-MERGE", given);
  if (type !== "inner") left.sendOldValues(true);
  if (type === "outer") right.sendOldValues(true);
  const views = { left: left.view(), right: right.view() };
  const serdes = { key: options.store?.key ?? left.key, value: options.store?.value ?? options.value };
  const store = options.store && tableStore(options.store, serdes);
  const oldValues = { areSent: false };
  const row = rowOf(type, joiner);
  const sides = [
    { table: left, suffix: "this", row, other: views.right, isOuter: type !== "inner" },
    {
      table: right,
      suffix: "other",
      row: ((b, a, key) => row(a, b, key)) as Joiner,
      other: views.left,
      isOuter: type === "outer",
    },
  ].map(({ table, suffix, ...side }) =>
    graph.add({
      name: graph.name(`KTABLE-JOIN${suffix.toUpperCase()}`, given && `${given}-join-${suffix}`),
      parents: [table.node],
      operator: tableJoinSide({ isInner: type === "inner", isVersioned: table.isVersioned, oldValues, ...side }),
      stores: side.other.stores,
    }),
  );
  const graces = [left.graceMs, right.graceMs];
  return {
    graph,
    node: graph.add({ name, parents: sides, operator: tableJoinMerge(store, oldValues), stores: store && [store] }),
    topics: copartition(graph, left, right),
    needsRepartition: false,
    graceMs: graces.includes(undefined) ? undefined : Math.max(left.graceMs!, right.graceMs!),
    storeName: undefined,
    isVersioned: false,
    view: () => joinedView(views.left, views.right, row),
    ...serdes,
    ...(store && stored(store, oldValues)),
    sendOldValues: () => (oldValues.areSent = left.sendOldValues(true) && right.sendOldValues(true)),
  };
}

/**
 * Adds a foreign-key join (KIP-213). A left row subscribes to its foreign key through one internal topic. The right side
 * stores the subscription, and responds through a second topic, now and whenever its row changes. The left side then joins
 * the response.
 */
export function joinByForeignKey(
  left: TableFlow,
  right: TableFlow,
  functions: { readonly foreignKeyOf: ValueFunction; readonly joiner: Joiner; readonly isLeft: boolean },
  options: ForeignKeyJoined<unknown, unknown>,
): TableFlow {
  const { graph } = left;
  const name = checkedName(options?.name, "A foreign-key join");
  const {
    subscriptionTopic = `${name}-subscription-registration-topic`,
    responseTopic = `${name}-subscription-response-topic`,
    subscriptionStore = `${name}-subscription-store`,
  } = options.internalNames ?? {};
  const leftSerdes = requireSerdes(`${left.node.label} (the left side of ${name})`, {}, left);
  const rightSerdes = requireSerdes(`${right.node.label} (the right side of ${name})`, {}, right);
  right.sendOldValues(true);
  left.sendOldValues(true);
  const format = (serde: AnySerde, topic: string, isKey: boolean): Format => ({
    serde,
    topic: { name: topic, isInternal: true },
    isKey,
    use: "store",
  });
  const join: ForeignKeyJoin = {
    left: { view: left.view(), isVersioned: left.isVersioned },
    right: { view: right.view(), isVersioned: right.isVersioned },
    subscriptions: internalStore(
      { name: subscriptionStore, key: Serdes.bytes, value: subscriptionSerde },
      "subscriptions",
    ),
    formats: {
      primaryKey: format(leftSerdes.key, `${subscriptionTopic}-pk`, true),
      foreignKey: format(rightSerdes.key, `${subscriptionTopic}-fk`, true),
      leftValue: format(leftSerdes.value, `${subscriptionTopic}-vh`, false),
      rightValue: format(rightSerdes.value, responseTopic, false),
    },
    openIn: openSubscriptions(name),
    ...functions,
  };

  const sender = addStep(left, `${name}-subscription-registration-processor`, sendSubscriptions(join), {
    formats: Object.values(join.formats),
  });
  const subscriptions = through(graph, [sender], {
    topic: subscriptionTopic,
    sinkName: `${name}-subscription-registration-sink`,
    sourceName: `${name}-subscription-registration-source`,
    key: rightSerdes.key,
    value: subscriptionSerde,
  });
  copartition(graph, right, subscriptions);
  const stores = [join.subscriptions];
  const receiver = addStep(subscriptions, `${name}-subscription-receive`, storeSubscriptions(join), { stores });
  const responder = graph.add({
    name: `${name}-subscription-join-foreign`,
    parents: [receiver],
    operator: respondToSubscriptions(join),
    stores: join.right.view.stores,
  });
  const notifier = graph.add({
    name: `${name}-foreign-join-subscription`,
    parents: [right.node],
    operator: notifySubscribers(join),
    stores,
  });
  const responses = through(graph, [responder, notifier], {
    topic: responseTopic,
    sinkName: `${name}-subscription-response-sink`,
    sourceName: `${name}-subscription-response-source`,
    key: leftSerdes.key,
    value: responseSerde,
    partitioner: (_key, response) => (response as Response).partition,
  });
  const node = addStep(responses, `${name}-subscription-response-resolver`, resolveResponses(join), {
    stores: join.left.view.stores,
  });
  // Java generates a name for the result's store even if it has none.
  graph.skipNames(options.store ? 13 : 14);
  const results = { ...responses, node, value: options.value, topics: copartition(graph, left, responses) };
  return sourceTable(results, `${name}-result`, options.store ?? {}, `The result of join ${name}`);
}
