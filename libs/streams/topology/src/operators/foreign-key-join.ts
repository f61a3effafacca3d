// The join of two tables by a foreign key (KIP-213). The left side subscribes to its foreign keys through one topic. The right side
// stores the subscriptions, and sends its values back through another. The left side drops responses to values that it has replaced.
import { afterPrefix, int32Key, sameBytes } from "../bytes/binary";
import { murmur3 } from "../bytes/murmur3";
import { toStoreKey } from "../bytes/text";
import { synchronous } from "../errors";
import type { Operator, TaskContext } from "../graph/step";
import type { StoreKey } from "../ports";
import type { Change } from "../serdes/change";
import type { Codec, Format } from "../serdes/codec";
import type { Mark, StoreDefinition } from "../stores/definition";
import type { InternalRecords } from "../stores/key-value-store";
import { Instruction, type Response, type Subscription } from "./foreign-key-messages";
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
  readonly unretracted: ReturnType<typeof unretractedKeys>;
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

/**
 * In an inner join, the primary keys whose former result may still need a tombstone. The left side drops the response that would cause it
 * if the row changes again in the meantime, and a row without a partner gets no later response. Java leaves the result.
 */
class UnretractedKeys {
  /** True if the response that is certain to come belongs to an earlier value of the row. */
  private readonly keys = new Map<StoreKey, boolean>();
  /** The keys are not committed. A task whose predecessor had any requests a response for every row, which only causes more tombstones. */
  readonly isIncomplete: boolean;

  constructor(private readonly hasAny: Mark) {
    this.isIncomplete = hasAny.value > 0;
  }

  get isEmpty(): boolean {
    return this.keys.size === 0;
  }

  isOrphaned(key: StoreKey): boolean {
    return this.keys.get(key) === true;
  }

  onChanged(key: Uint8Array, hasMoved: boolean): void {
    if (!hasMoved && (this.isEmpty || !this.keys.has(toStoreKey(key)))) return;
    this.keys.set(toStoreKey(key), !hasMoved);
    this.hasAny.value = 1;
  }

  delete(key: StoreKey): void {
    this.keys.delete(key);
    if (this.isEmpty && !this.isIncomplete) this.hasAny.value = -1;
  }
}

export function unretractedKeys(join: string): (task: TaskContext) => UnretractedKeys {
  const create = (task: TaskContext) => new UnretractedKeys(task.mark(`moldau.unretracted ${join}`, -1));
  return (task) => task.shared(create);
}

/** Source: SubscriptionSendProcessorSupplier. */
export function sendSubscriptions({ foreignKeyOf, isLeft, left, formats, unretracted }: ForeignKeyJoin): Operator {
  const extract: ValueFunction = (value, key) =>
    value === null ? null : (synchronous(foreignKeyOf(value, key)) ?? null);
  return ({ task, forward, label }) => {
    const primaryKeys = task.codec(formats.primaryKey);
    const foreignKeys = task.codec(formats.foreignKey);
    const values = task.codec(formats.leftValue);
    const pending = unretracted(task);
    return (key, changed, timestampMs, headers) => {
      const { newValue, oldValue, isLatest } = changed as Change;
      if (left.isVersioned && !isLatest) return task.dropLate(label, timestampMs);
      if (newValue === null && oldValue === null) return;
      const oldKey = extract(oldValue, key);
      const newKey = extract(newValue, key);
      const hasMoved = oldKey !== null && !sameBytes(foreignKeys.bytes(oldKey), foreignKeys.bytes(newKey));
      const shared = { hash: hashOf(values, newValue), primaryKey: primaryKeys.bytes(key)!, partition: task.partition };
      const send = (foreignKey: unknown, instruction: number) =>
        forward(foreignKey, { instruction, ...shared } satisfies Subscription, timestampMs, headers);
      if (!isLeft) pending.onChanged(shared.primaryKey, hasMoved);
      if (newKey === null && !isLeft) {
        if (newValue !== null) task.dropNull(label, "key");
        if (hasMoved) send(oldKey, Instruction.deleteAndRespond);
        return;
      }
      if (hasMoved) send(oldKey, Instruction.delete);
      const needsResponse = isLeft || hasMoved || pending.isIncomplete;
      send(newKey, needsResponse ? Instruction.respondAlways : Instruction.respondIfPresent);
    };
  };
}

/** Source: SubscriptionReceiveProcessorSupplier. */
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

/** Source: SubscriptionJoinProcessorSupplier. */
export function respondToSubscriptions({ right, formats }: ForeignKeyJoin): Operator {
  return ({ task, forward }) => {
    // A row that is created and deleted between two flushes is never forwarded, so nothing would retract a response with its value.
    const lookup = right.view.open(task, true);
    const primaryKeys = task.codec(formats.primaryKey);
    const values = task.codec(formats.rightValue);
    return (foreignKey, value, timestampMs, headers) => {
      const { instruction, primaryKey, hash, partition } = value as Subscription;
      if (instruction === Instruction.delete) return;
      const found = foreignKey === null ? null : lookup(foreignKey);
      if (!found && instruction === Instruction.respondIfPresent) return;
      const foreignValue = found && instruction !== Instruction.deleteAndRespond ? values.bytes(found.value) : null;
      const response: Response = { hash, foreignValue, partition };
      forward(primaryKeys.decode(primaryKey), response, Math.max(timestampMs, found?.timestampMs ?? 0), headers);
    };
  };
}

/** Source: ForeignTableJoinProcessorSupplier. */
export function notifySubscribers({ right, subscriptions, formats }: ForeignKeyJoin): Operator {
  return ({ task, forward, label }) => {
    const store = task.store(subscriptions);
    const primaryKeys = task.codec(formats.primaryKey);
    const foreignKeys = task.codec(formats.foreignKey);
    const values = task.codec(formats.rightValue);
    return (foreignKey, changed, timestampMs, headers) => {
      const { newValue, isLatest } = changed as Change;
      if (right.isVersioned && !isLatest) return task.dropLate(label, timestampMs);
      const prefix = prefixOf(foreignKeys, foreignKey);
      const foreignValue = values.bytes(newValue);
      for (const [, stored] of store.layout.bytes.range({ from: prefix, to: afterPrefix(prefix) })) {
        const { hash, primaryKey, partition } = store.decode(stored).value as Subscription;
        forward(
          primaryKeys.decode(primaryKey),
          { hash, foreignValue, partition } satisfies Response,
          timestampMs,
          headers,
        );
      }
    };
  };
}

/** Source: ResponseJoinProcessorSupplier. */
export function resolveResponses({
  left,
  joiner,
  isLeft,
  formats,
  foreignKeyOf,
  unretracted,
}: ForeignKeyJoin): Operator {
  return ({ task, forward }) => {
    const lookup = left.view.open(task, true);
    const leftValues = task.codec(formats.leftValue);
    const rightValues = task.codec(formats.rightValue);
    const primaryKeys = task.codec(formats.primaryKey);
    const pending = unretracted(task);
    const getsNoResponse = (row: unknown, key: unknown) =>
      pending.isIncomplete
        ? row === null || (synchronous(foreignKeyOf(row, key)) ?? null) === null
        : !pending.isEmpty && pending.isOrphaned(primaryKeys.storeKey(key));
    return (key, value, timestampMs, headers) => {
      const { hash, foreignValue } = value as Response;
      const current = lookup(key)?.value ?? null;
      const isOutdated = !sameBytes(hash, hashOf(leftValues, current));
      if (isOutdated && (foreignValue !== null || !getsNoResponse(current, key))) return;
      if (!pending.isEmpty) pending.delete(primaryKeys.storeKey(key));
      const hasRow = current !== null && (isLeft || foreignValue !== null);
      forward(
        key,
        hasRow ? synchronous(joiner(current, rightValues.decode(foreignValue), key)) : null,
        timestampMs,
        headers,
      );
    };
  };
}
