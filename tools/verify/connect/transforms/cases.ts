// Transforms with their settings and a record. Keys and values are in the format of JsonConverter.

export interface Case {
  readonly type: string;
  readonly config: Readonly<Record<string, string>>;
  readonly key: unknown;
  readonly value: unknown;
}

type Json = Record<string, unknown>;

const field = (name: string, type: string, rest: Json = {}): Json => ({ field: name, type, optional: false, ...rest });
const optional = { optional: true };
const key = {
  schema: { type: "struct", name: "shop.public.orders.Key", fields: [field("id", "int32")] },
  payload: { id: 7 },
};
const order = {
  schema: {
    type: "struct",
    name: "Order",
    fields: [
      field("id", "int32"),
      field("total", "double"),
      field("note", "string", { ...optional, default: "none" }),
      field("at", "int64", { name: "org.apache.kafka.connect.data.Timestamp", version: 1 }),
      field("address", "struct", { ...optional, fields: [field("zip", "string")] }),
    ],
  },
  payload: { id: 7, total: 12.5, note: null, at: 1600000000456, address: { zip: "11000" } },
};

const KAFKA: readonly [string, Record<string, string>][] = [
  ["Cast$Value", { spec: "id:string,total:int32" }],
  ["Cast$Value", { spec: "id:boolean,total:string,at:int64" }],
  ["Cast$Key", { spec: "id:float64" }],
  ["Cast$Value", { spec: "address:string" }],
  ["DropHeaders", { headers: "origin" }],
  ["ExtractField$Key", { field: "id" }],
  ["ExtractField$Value", { field: "note" }],
  ["ExtractField$Value", { field: "address.zip", "field.syntax.version": "V2" }],
  ["ExtractField$Value", { field: "absent" }],
  ["Filter", {}],
  ["Flatten$Value", { delimiter: "_" }],
  ["HeaderFrom$Value", { fields: "id,total", headers: "a,b", operation: "move" }],
  ["HoistField$Key", { field: "k" }],
  [
    "InsertField$Value",
    { "topic.field": "t!", "partition.field": "p", "offset.field": "o?", "static.field": "s", "static.value": "x" },
  ],
  ["InsertField$Value", { "timestamp.field": "ts" }],
  ["InsertHeader", { header: "n", "value.literal": "some text" }],
  ["MaskField$Value", { fields: "id,total,at" }],
  ["MaskField$Value", { fields: "id", replacement: "99" }],
  ["RegexRouter", { regex: "([^.]+)\\.[^.]+\\.(?<table>.*)", replacement: "${table}-$1" }],
  ["RegexRouter", { regex: "orders", replacement: "partial" }],
  ["ReplaceField$Value", { exclude: "at", renames: "id:number" }],
  ["ReplaceField$Value", { include: "note", "replace.null.with.default": "false" }],
  ["SetSchemaMetadata$Value", { "schema.name": "New", "schema.version": "2" }],
  ["TimestampConverter$Value", { field: "at", "target.type": "string", format: "yyyy-MM-dd'T'HH:mm:ss.SSSXXX" }],
  ["TimestampConverter$Value", { field: "at", "target.type": "unix", "unix.precision": "seconds" }],
  ["TimestampRouter", { "topic.format": "${timestamp}-${topic}", "timestamp.format": "yyyyMMdd_HH" }],
  ["ValueToKey", { fields: "id,note" }],
];

function event(op: string, fields: Json[], before: Json | null, after: Json | null): Json {
  const row = { ...optional, name: "shop.public.orders.Value", fields };
  const source = field("source", "struct", {
    name: "Source",
    fields: [field("table", "string"), field("ts_ms", "int64")],
  });
  const parts = [
    field("before", "struct", row),
    field("after", "struct", row),
    source,
    field("op", "string"),
    field("ts_ms", "int64", optional),
  ];
  return {
    schema: { type: "struct", name: "shop.public.orders.Envelope", fields: parts },
    payload: { before, after, source: { table: "orders", ts_ms: 5 }, op, ts_ms: 6 },
  };
}

const columns = [field("id", "int32"), field("state", "string", optional)];
const changes = [
  event("u", columns, null, { id: 7, state: "paid" }),
  event("d", columns, { id: 7, state: null }, null),
  null,
];
const DEBEZIUM: readonly [string, Record<string, string>][] = [
  ["ExtractNewRecordState", {}],
  ["ExtractNewRecordState", { "delete.tombstone.handling.mode": "drop", "route.by.field": "state" }],
  [
    "ExtractNewRecordState",
    { "delete.tombstone.handling.mode": "rewrite", "add.fields": "op,table,source.ts_ms:changed" },
  ],
  ["ExtractNewRecordState", { "delete.tombstone.handling.mode": "rewrite-with-tombstone", "add.headers": "op" }],
  ["ByLogicalTableRouter", { "topic.regex": "(.*)\\.public\\.(.*)", "topic.replacement": "$1.all" }],
  ["ByLogicalTableRouter", { "topic.regex": "(.*)", "topic.replacement": "all", "key.enforce.uniqueness": "false" }],
  ["ExtractChangedRecordState", { "header.changed.name": "changed", "header.unchanged.name": "same" }],
  ["HeaderToValue", { headers: "origin", fields: "from", operation: "move" }],
  ["HeaderToValue", { headers: "origin", fields: "source.from", operation: "copy" }],
];

const outboxRow = {
  id: "e1",
  aggregatetype: "order",
  aggregateid: "7",
  type: "Paid",
  payload: '{"n":1,"tags":["a"],"in":{"x":1.5},"no":null}',
};
const outbox = (op: string): Json =>
  event(
    op,
    Object.keys(outboxRow).map((name) => field(name, "string")),
    null,
    outboxRow,
  );
const OUTBOX: readonly Record<string, string>[] = [
  {},
  { "table.expand.json.payload": "true", "route.topic.replacement": "${routedByValue}.events" },
  { "table.fields.additional.placement": "type:header:kind,type:envelope" },
];

/** The numbers are 02:30 on the day on which Prague's summer time of 2023 began, and times in the following summer. */
const timesRow = {
  ZonedTimestamp: "2023-07-01T23:00:00.123400Z",
  ZonedTime: "23:15:00Z",
  Timestamp: 1679797800000,
  MicroTimestamp: 1688252400123456,
};
const timeFields = Object.entries(timesRow).map(([name, value]) =>
  field(name, typeof value === "string" ? "string" : "int64", { name: `io.debezium.time.${name}` }),
);
const ZONES: readonly Record<string, string>[] = [
  { "converted.timezone": "+05:30" },
  { "converted.timezone": "Europe/Prague", "exclude.list": "topic:shop.public.orders:ZonedTime" },
  { "converted.timezone": "-03:00", "include.list": "source:orders:ZonedTimestamp" },
  { "converted.timezone": "-03:00", "include.list": "source:other" },
];

export const cases: readonly Case[] = [
  ...KAFKA.flatMap(([name, config]) => {
    const type = `org.apache.kafka.connect.transforms.${name}`;
    const plain = ({ payload }: Json): Json => ({ schema: null, payload });
    return [
      { type, config, key, value: order },
      { type, config, key: plain(key), value: plain(order) },
      // Java's MaskField fails on a tombstone, and ours passes it on.
      ...(name.startsWith("MaskField") ? [] : [{ type, config, key, value: null }]),
    ];
  }),
  {
    type: "org.apache.kafka.connect.transforms.TimestampConverter$Value",
    config: { field: "at", "target.type": "Date" },
    key,
    value: order,
  },
  ...DEBEZIUM.flatMap(([name, config]) =>
    changes.map((value) => ({ type: `io.debezium.transforms.${name}`, config, key, value })),
  ),
  ...ZONES.map((config) => ({
    type: "io.debezium.transforms.TimezoneConverter",
    config,
    key,
    value: event("u", timeFields, timesRow, timesRow),
  })),
  ...OUTBOX.flatMap((config) =>
    ["c", "u"].map((op) => ({ type: "io.debezium.transforms.outbox.EventRouter", config, key, value: outbox(op) })),
  ),
];
