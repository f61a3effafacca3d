// Writes the workload as other clients would. The Avro bytes come from avsc.
import { crc32 } from "node:zlib";
import { partitionOfKey } from "@moldau/base";
import type { Admin, Producer, TransactionalProducer } from "@moldau/client";
import { type Schema, Type, types } from "avsc";
import { NOTE_DEFAULT, type Row, type Source, type Values } from "./workload";

export interface Clients {
  readonly admin: Admin;
  readonly producer: Producer;
  readonly transactional: TransactionalProducer;
  readonly registryUrl: string;
}

const JSON_COLUMNS =
  "item INT, shop STRING, quantity INT, amount BIGINT, price DECIMAL(8, 2), weight DOUBLE, paid BOOLEAN, note STRING, placed TIMESTAMP, bonus INT, unused INT";

const optional = (name: string, type: unknown) => ({ name, type: ["null", type], default: null });
const FIRST_FIELDS = [
  optional("item", "int"),
  optional("shop", "string"),
  optional("quantity", "int"),
  optional("amount", "long"),
  optional("price", { type: "bytes", logicalType: "decimal", precision: 8, scale: 2 }),
  optional("weight", "double"),
  optional("paid", "boolean"),
  optional("placed", { type: "long", logicalType: "timestamp-millis" }),
  optional("bonus", "int"),
];
const DECLARED_FIELDS = [...FIRST_FIELDS, { name: "note", type: ["string", "null"], default: NOTE_DEFAULT }];
const LATER_FIELDS = [optional("added", "int"), ...DECLARED_FIELDS];

const bigLong = types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value: unknown) => typeof value === "bigint",
  compare: () => 0,
}) as Type;

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function fnv1a(bytes: Buffer): number {
  return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0);
}

/** NULL is sometimes an absent field, and the column that no query uses is sometimes invalid. */
function jsonOf({ amount, price, ...rest }: Values, salt: number): string {
  const present = Object.entries(rest).filter(
    ([name, value]) => value !== null || (salt % 2 === 0 && name !== "bonus"),
  );
  const others = JSON.stringify({ ...Object.fromEntries(present), unused: salt % 7 === 0 ? "n/a" : 1 });
  return `{"amount":${amount},"price":${price},${others.slice(1)}`;
}

/** The producer of one topic. */
export class SourceWriter {
  private partitions: number;
  private readonly schemas: { id: number; type: Type }[] = [];

  constructor(
    readonly source: Source,
    private readonly clients: Clients,
  ) {
    this.partitions = source.partitions;
  }

  /** Creates the topic and its schemas, and returns the statement that declares it. */
  async create(): Promise<string> {
    const { name, isTable, keyEncoding, format } = this.source;
    await this.clients.admin.createTopic({ name: `${name}-topic`, partitions: this.partitions });
    await this.register(FIRST_FIELDS);
    await this.register(DECLARED_FIELDS);
    const key = `${keyEncoding.endsWith("Object") ? "k STRUCT<id INT>" : "id INT"} ${isTable ? "PRIMARY KEY" : "KEY"}`;
    return `CREATE ${isTable ? "TABLE" : "STREAM"} ${name} (${format === "JSON" ? `${key}, ${JSON_COLUMNS}` : key})
      WITH (KAFKA_TOPIC = '${name}-topic', KEY_FORMAT = '${keyEncoding === "int32" ? "KAFKA" : "JSON"}', VALUE_FORMAT = '${format}');`;
  }

  changeSchema(): Promise<void> {
    return this.register(LATER_FIELDS);
  }

  addPartitions(): Promise<unknown> {
    return this.clients.admin.createPartitions(`${this.source.name}-topic`, (this.partitions += 2));
  }

  async write(phase: number): Promise<void> {
    const rows = this.source.phases[phase]!;
    const recordsOf = (isAborted: boolean) =>
      rows.filter((row) => row.isAborted === isAborted).map((row) => this.recordOf(row, phase));
    const abort = new Error("aborted on purpose");
    await this.clients.transactional
      .transaction(async (transaction) => {
        await Promise.all(recordsOf(true).map((record) => transaction.send(record)));
        throw abort;
      })
      .catch((error: Error) => (error === abort ? undefined : Promise.reject(error)));
    await Promise.all(recordsOf(false).map((record) => this.clients.producer.send(record)));
  }

  private async register(fields: readonly object[]): Promise<void> {
    if (this.source.format !== "AVRO") return;
    const schema = { type: "record", name: "Row", fields };
    const response = await fetch(`${this.clients.registryUrl}/subjects/${this.source.name}-topic-value/versions`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ schema: JSON.stringify(schema) }),
    });
    if (!response.ok) throw new Error(`the registry rejected a schema: ${await response.text()}`);
    const { id } = (await response.json()) as { id: number };
    const typeHook = (each: unknown) =>
      each === "long" || (each as { type?: unknown }).type === "long" ? bigLong : undefined;
    this.schemas.push({ id, type: Type.forSchema(schema as Schema, { typeHook, wrapUnions: false }) });
  }

  private recordOf({ id, index, timeMs, values }: Row, phase: number) {
    const key = {
      int32: int32(id),
      jsonNumber: Buffer.from(`${id}`),
      jsonObject: Buffer.from(`{"id":${id}}`),
      spacedJsonObject: Buffer.from(`{"id": ${id}}`),
    }[this.source.keyEncoding];
    const partition = {
      murmur2: partitionOfKey(key, this.partitions),
      crc32: crc32(key) % this.partitions,
      fnv1a: Math.abs(fnv1a(key) % this.partitions),
      roundRobin: index % this.partitions,
    }[this.source.partitioner];
    const value = values && (this.source.format === "JSON" ? jsonOf(values, index) : this.avroOf(values, phase));
    return { topic: `${this.source.name}-topic`, partition, key, value, timestampMs: timeMs };
  }

  private avroOf(values: Values, phase: number): Buffer {
    const { id, type } = phase === 0 ? this.schemas[0]! : this.schemas.at(-1)!;
    const { amount, price, placed } = values;
    const body = type.toBuffer({
      ...values,
      amount: amount === null ? null : BigInt(amount),
      price: price === null ? null : int32(Number(price.replace(".", ""))),
      placed: placed === null ? null : BigInt(placed),
    });
    return Buffer.concat([Buffer.of(0), int32(id), body]);
  }
}
