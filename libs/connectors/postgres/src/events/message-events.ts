// The records for `pg_logical_emit_message` (LogicalDecodingMessageMonitor).
import { type Position, Schemas, type SourceRecord, type Struct } from "@moldau/connect";
import { binaryType, transactionBlockSchema } from "@moldau/connectors-change-capture";
import type { LogicalMessage } from "../stream/pgoutput";
import { postgresSourceSchema } from "./capture";
import type { TaskScope } from "./task-scope";

const named = (name: string) => ({ name: `io.debezium.connector.postgresql.${name}`, version: 1 });

export function messageEvents({ config, capture }: TaskScope) {
  const topic = `${config["topic.prefix"]}.message`;
  const binary = binaryType(config["binary.handling.mode"]);
  const prefixSchema = Schemas.string({ optional: true });
  const keySchema = Schemas.struct({ prefix: prefixSchema }, named("MessageKey"));
  const valueSchema = Schemas.struct(
    {
      op: Schemas.string(),
      ts_ms: Schemas.int64({ optional: true }),
      source: postgresSourceSchema,
      transaction: transactionBlockSchema,
      message: Schemas.struct(
        { prefix: prefixSchema, content: { ...binary.schema, optional: true } },
        named("Message"),
      ),
    },
    named("MessageValue"),
  );
  return ({ prefix, content }: LogicalMessage, source: Struct, sourceOffset: Position): SourceRecord => ({
    topic,
    key: { prefix },
    keySchema,
    value: {
      op: "m",
      ts_ms: Date.now(),
      source,
      transaction: capture.transaction?.count(topic) ?? null,
      message: { prefix, content: binary.convert(content) },
    },
    valueSchema,
    sourcePartition: capture.sourcePartition,
    sourceOffset,
  });
}
