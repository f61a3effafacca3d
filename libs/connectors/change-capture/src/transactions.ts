// Transaction metadata, as Debezium's TransactionMonitor provides it.
import { Schemas, type Struct } from "@moldau/connect";

const optional = true;

export const transactionBlockSchema = Schemas.struct(
  { id: Schemas.string(), total_order: Schemas.int64(), data_collection_order: Schemas.int64() },
  { name: "event.block", version: 1, optional },
);

export const transactionKeySchema = Schemas.struct(
  { id: Schemas.string() },
  { name: "io.debezium.connector.common.TransactionMetadataKey", version: 1 },
);

export const transactionValueSchema = Schemas.struct(
  {
    status: Schemas.string(),
    id: Schemas.string(),
    event_count: Schemas.int64({ optional }),
    data_collections: Schemas.array(
      Schemas.struct(
        { data_collection: Schemas.string(), event_count: Schemas.int64() },
        { name: "event.collection", version: 1, optional },
      ),
      { optional },
    ),
    ts_ms: Schemas.int64(),
  },
  { name: "io.debezium.connector.common.TransactionMetadataValue", version: 1 },
);

/** Counts the events of one database transaction. */
export class Transaction {
  private total = 0;
  private readonly byTable = new Map<string, number>();

  /** PostgreSQL's identifiers contain the position of the event, so `id` changes within a transaction. */
  constructor(public id: string) {}

  /** Counts an event, and returns its `transaction` field. */
  count(table: string): Struct {
    const order = (this.byTable.get(table) ?? 0) + 1;
    this.byTable.set(table, order);
    return { id: this.id, total_order: ++this.total, data_collection_order: order };
  }

  begin(timestampMs: number): Struct {
    return { status: "BEGIN", id: this.id, event_count: null, data_collections: null, ts_ms: timestampMs };
  }

  end(timestampMs: number): Struct {
    const tables = [...this.byTable].map(([table, count]) => ({ data_collection: table, event_count: count }));
    return { status: "END", id: this.id, event_count: this.total, data_collections: tables, ts_ms: timestampMs };
  }
}
