// The join of two tables by a foreign key (KIP-213). The left side subscribes to its foreign keys through one topic. The right side
// stores the subscriptions, and sends its values back through another. The left side drops responses to values that it has replaced.
//
// Java recognizes those by a hash of the serialized row, and so drops all responses once the same row has other bytes, for example after a
// new schema. Here a response also names its foreign key. The responses for one foreign key arrive in order, so each may be applied.
import { afterPrefix, int32Key, sameBytes } from "../bytes/binary";
import { murmur3 } from "../bytes/murmur3";
import { toStoreKey } from "../bytes/text";
import { synchronous } from "../errors";
import type { Operator, TaskContext } from "../graph/step";
import type { StoreKey } from "../ports";
import type { Change } from "../serdes/change";
import type { Codec, Format } from "../serdes/codec";
import type { StoreDefinition } from "../stores/definition";
import type { InternalRecords } from "../stores/key-value-store";
import {
  foreignKeyIn,
  Instruction,
  type Response,
  type Subscription,
  withForeignKey,
  withoutForeignKey,
} from "./foreign-key-messages";
import type { OpenSubscriptions } from "./open-subscriptions";
import type { Joiner, ValueFunction } from "./stateless";
import type { TableView } from "./table-store";

export interface ForeignKeyJoin {
  readonly foreignKeyOf: ValueFunction;
  readonly joiner: Joiner;
  readonly isLeft: boolean;
  readonly left: { readonly view: TableView; readonly isVersioned: boolean };
  readonly right: { readonly view: TableView; readonly isVersioned: boolean };
  /** An id is the length of the foreign key, the foreign key and the primary key. */
  readonly subscriptions: StoreDefinition<InternalRecords>;
  /**
   * The task's subscriptions that still await a response. A row is "unretracted" if its foreign key has changed in an inner
   * join, and the result for the old key has not been replaced yet.
   */
  readonly openIn: (task: TaskContext) => OpenSubscriptions;
  readonly formats: Readonly<Record<"primaryKey" | "foreignKey" | "leftValue" | "rightValue", Format>>;
}

function prefixOf(keys: Codec, foreignKey: unknown): StoreKey {
  const key = keys.storeKey(foreignKey);
  return int32Key(key.length) + key;
}

function hashOf(values: Codec, value: unknown): Uint8Array | null {
  const bytes = values.bytes(value);
  return bytes && murmur3(bytes);
}

function foreignKeyOfRow({ foreignKeyOf }: ForeignKeyJoin, row: unknown, key: unknown): unknown {
  return row === null ? null : (synchronous(foreignKeyOf(row, key)) ?? null);
}

/**
 * The left side: subscribes each changed row to its foreign key, and cancels the old subscription.
 * Source: SubscriptionSendProcessorSupplier.
 */
export function sendSubscriptions(join: ForeignKeyJoin): Operator {
  const { isLeft, left, formats, openIn } = join;
  return ({ task, forward, label }) => {
    const primaryKeys = task.codec(formats.primaryKey);
    const foreignKeys = task.codec(formats.foreignKey);
    const values = task.codec(formats.leftValue);
    const open = openIn(task);
    return (key, changed, timestampMs, headers) => {
      const { newValue, oldValue, isLatest } = changed as Change;
      if (left.isVersioned && !isLatest) return;
      if (newValue === null && oldValue === null) return;
      const oldKey = foreignKeyOfRow(join, oldValue, key);
      const newKey = foreignKeyOfRow(join, newValue, key);
      const hasMoved = oldKey !== null && !sameBytes(foreignKeys.bytes(oldKey), foreignKeys.bytes(newKey));
      const shared = { hash: hashOf(values, newValue), primaryKey: primaryKeys.bytes(key)!, partition: task.partition };
      const send = (foreignKey: unknown, instruction: number) =>
        forward(foreignKey, { instruction, ...shared } satisfies Subscription, timestampMs, headers);
      const id = toStoreKey(shared.primaryKey);
      if (isLeft || hasMoved || newKey !== null) open.onSent(id, shared.hash);
      if (hasMoved && !isLeft) open.onMoved(id);
      if (newKey === null && !isLeft) {
        if (newValue !== null) task.dropNull(label, "key");
        if (hasMoved) send(oldKey, Instruction.deleteAndRespond);
        return;
      }
      if (hasMoved) send(oldKey, Instruction.delete);
      // The response that would have retracted the former result is outdated now. Java leaves that result.
      const needsResponse = isLeft || open.isUnretracted(id);
      send(newKey, needsResponse ? Instruction.respondAlways : Instruction.respondIfPresent);
    };
  };
}

/**
 * The right side: stores or deletes a subscription.
 * Source: SubscriptionReceiveProcessorSupplier.
 */
export function storeSubscriptions({ subscriptions, formats }: ForeignKeyJoin): Operator {
  return ({ task, forward }) => {
    const store = task.store(subscriptions);
    const foreignKeys = task.codec(formats.foreignKey);
    return (foreignKey, value, timestampMs, headers) => {
      const { instruction, primaryKey } = value as Subscription;
      if (foreignKey !== null) {
        const data = instruction >= Instruction.respondAlways ? store.values.bytes(value) : null;
        store.putBytes(prefixOf(foreignKeys, foreignKey) + toStoreKey(primaryKey), data, timestampMs, headers);
      }
      forward(foreignKey, value, timestampMs, headers);
    };
  };
}

/**
 * The right side: responds to a subscription with its current row.
 * Source: SubscriptionJoinProcessorSupplier.
 */
export function respondToSubscriptions({ right, formats }: ForeignKeyJoin): Operator {
  return ({ task, forward }) => {
    // A row that is created and deleted between two flushes is never forwarded, so nothing would retract a response with its value.
    const lookup = right.view.open(task, true);
    const primaryKeys = task.codec(formats.primaryKey);
    const foreignKeys = task.codec(formats.foreignKey);
    const values = task.codec(formats.rightValue);
    return (foreignKey, value, timestampMs, headers) => {
      const { instruction, primaryKey, hash, partition } = value as Subscription;
      if (instruction === Instruction.delete) return;
      const found = foreignKey === null ? null : lookup(foreignKey);
      if (!found && instruction === Instruction.respondIfPresent) return;
      const foreignValue = found && instruction !== Instruction.deleteAndRespond ? values.bytes(found.value) : null;
      const response: Response = { hash, foreignValue, partition };
      const named = withForeignKey(headers, foreignKeys.bytes(foreignKey));
      forward(primaryKeys.decode(primaryKey), response, Math.max(timestampMs, found?.timestampMs ?? 0), named);
    };
  };
}

/**
 * The right side: sends a changed row to all its subscribers.
 * Source: ForeignTableJoinProcessorSupplier.
 */
export function notifySubscribers({ right, subscriptions, formats }: ForeignKeyJoin): Operator {
  return ({ task, forward }) => {
    const store = task.store(subscriptions);
    const primaryKeys = task.codec(formats.primaryKey);
    const foreignKeys = task.codec(formats.foreignKey);
    const values = task.codec(formats.rightValue);
    return (foreignKey, changed, timestampMs, headers) => {
      const { newValue, isLatest } = changed as Change;
      if (right.isVersioned && !isLatest) return;
      const prefix = prefixOf(foreignKeys, foreignKey);
      const foreignValue = values.bytes(newValue);
      const named = withForeignKey(headers, foreignKeys.bytes(foreignKey));
      for (const [, stored] of store.layout.bytes.range({ from: prefix, to: afterPrefix(prefix) })) {
        const { hash, primaryKey, partition } = store.decode(stored).value as Subscription;
        forward(
          primaryKeys.decode(primaryKey),
          { hash, foreignValue, partition } satisfies Response,
          timestampMs,
          named,
        );
      }
    };
  };
}

/**
 * The left side: joins a response with the current row, unless the response is outdated.
 * Source: ResponseJoinProcessorSupplier.
 */
export function resolveResponses(join: ForeignKeyJoin): Operator {
  const { left, joiner, isLeft, formats, openIn } = join;
  return ({ task, forward }) => {
    const lookup = left.view.open(task, true);
    const leftValues = task.codec(formats.leftValue);
    const rightValues = task.codec(formats.rightValue);
    const primaryKeys = task.codec(formats.primaryKey);
    const foreignKeys = task.codec(formats.foreignKey);
    const open = openIn(task);
    return (key, value, timestampMs, headers) => {
      const { hash, foreignValue } = value as Response;
      const id = primaryKeys.storeKey(key);
      const row = lookup(key)?.value ?? null;
      if (!sameBytes(hash, hashOf(leftValues, row))) {
        const named = foreignKeyIn(headers);
        const foreignKey = foreignKeys.bytes(foreignKeyOfRow(join, row, key));
        const isFromPartner = row !== null && named !== undefined && sameBytes(named, foreignKey);
        const isRetraction = !isLeft && foreignValue === null;
        const isUnretracted = open.isUnretracted(id);
        const retractsFormerResult = isRetraction && isUnretracted && foreignKey === null;
        if (!isFromPartner && !retractsFormerResult) return;
        const latest = open.hashOf(id);
        // A later subscription gets a response of its own, unless it needs the partner that has just been deleted.
        const hasLaterSubscription = latest !== undefined && !sameBytes(hash, latest);
        const needsThisRetraction = isRetraction && !isUnretracted;
        if (hasLaterSubscription && !needsThisRetraction) return;
      }
      open.onResolved(id);
      const hasResult = row !== null && (isLeft || foreignValue !== null);
      const result = hasResult ? synchronous(joiner(row, rightValues.decode(foreignValue), key)) : null;
      forward(key, result, timestampMs, withoutForeignKey(headers));
    };
  };
}
