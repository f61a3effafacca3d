/**
 * Debezium's transform for the outbox pattern. An application inserts each of its events as a row into an outbox table, in the
 * transaction of its own changes. This transform turns the change event of such a row into the application's event: one column
 * chooses the topic (the *route*), and others become the key, the value (the *payload*) and headers.
 */
import { checkPattern } from "@moldau/base";
import {
  type ConfigOf,
  DataError,
  defineTransform,
  fieldOf,
  type Header,
  type Log,
  LogicalNames,
  Schemas,
  type StructSchema,
} from "@moldau/connect";
import { type Datum, requireField, requireStruct, structOf, withFields } from "../key-or-value";
import { topicRenamer } from "../patterns";
import { DEBEZIUM_PACKAGE, envelopeOf } from "./envelope";
import { expandJson } from "./expand-json";

const column = <const T extends string>(name: T, what: string) =>
  ({ type: "string", default: name, documentation: `The column with ${what}.` }) as const;

const config = {
  "table.field.event.id": column("id", "the event's id, which becomes the header `id`"),
  "table.field.event.key": column("aggregateid", "the key"),
  "table.field.event.payload": column("payload", "the value"),
  "table.field.event.timestamp": { type: "string", documentation: "A column with the record's timestamp." },
  "table.field.event.schema.version": {
    type: "string",
    documentation: "A column with the version of the envelope's schema.",
  },
  "route.by.field": column("aggregatetype", "the route"),
  "route.topic.regex": {
    type: "string",
    default: "(?<routedByValue>.*)",
    check: checkPattern,
    documentation: "Applied to the route.",
  },
  "route.topic.replacement": { type: "string", default: "outbox.event.${routedByValue}", documentation: "The topic." },
  "route.tombstone.on.empty.payload": {
    type: "boolean",
    default: false,
    documentation: "Whether an empty payload becomes a tombstone.",
  },
  "table.fields.additional.placement": {
    type: "list",
    default: [],
    check: (list: string[]) =>
      list.every((each) => /^[^:]+:(header|envelope|partition)(:[^:]+)?$/i.test(each))
        ? undefined
        : "Each element must be column:header, column:envelope or column:partition, optionally followed by :name.",
    documentation: "Further columns, as `column:header|envelope|partition[:name]`.",
  },
  "table.fields.additional.error.on.missing": {
    type: "boolean",
    default: true,
    documentation: "Whether these columns must exist.",
  },
  "table.expand.json.payload": {
    type: "boolean",
    default: false,
    documentation: "Whether a JSON payload becomes a struct.",
  },
  "table.json.payload.null.behavior": {
    type: "string",
    values: ["ignore", "optional_bytes"],
    default: "ignore",
    documentation: "Whether the null fields of such a payload are left out.",
  },
  "table.op.invalid.behavior": {
    type: "string",
    values: ["warn", "error", "fatal"],
    default: "warn",
    documentation: "An update of the outbox table is logged and dropped, or with `fatal` is an error.",
  },
} as const;

export const eventRouter = defineTransform({
  name: `${DEBEZIUM_PACKAGE}.outbox.EventRouter`,
  documentation: "Turns the rows that are inserted into an outbox table into records for other topics.",
  config,
  ignoredKeys: ["table.field.event.type", "tracing.*"],
  unsupportedKeys: { "field.name.adjustment.mode": ["none"] },
  create(config, _properties, log) {
    const rename = topicRenamer(config["route.topic.regex"], config["route.topic.replacement"]);
    const placements = config["table.fields.additional.placement"].map((text) => {
      const [name, placement, alias = name] = text.split(":") as [string, string, string?];
      return { name, placement: placement.toLowerCase(), alias };
    });

    return (record) => {
      if (record.value === null) return null;
      const envelope = envelopeOf(record);
      if (!envelope) return record;
      const { op, after, ts_ms: eventMs } = envelope.value;
      if (op === "u") {
        const message = `A row of the outbox table in ${record.topic} was updated, and only inserts are events.`;
        if (config["table.op.invalid.behavior"] === "fatal") throw new DataError(message);
        log.warn(`${message} The update is dropped.`);
      }
      if (op !== "c" && op !== "r") return null;

      const row = requireStruct(after ?? null, "EventRouter");
      const rowSchema = envelope.schema && (requireField(envelope.schema, "after").schema as StructSchema);
      const has = (name: string): boolean =>
        rowSchema?.fields.some((field) => field.name === name) ?? Object.hasOwn(row, name);
      const read = (name: string): Datum => {
        if (!has(name)) throw new DataError(`The outbox table in ${record.topic} has no column ${name}.`);
        return { schema: rowSchema && requireField(rowSchema, name).schema, value: fieldOf(row, name) };
      };

      const route = read(config["route.by.field"]).value;
      if (typeof route !== "string") throw new DataError(`The column ${config["route.by.field"]} must hold a string.`);
      const payload = payloadOf(read(config["table.field.event.payload"]), config, log);
      const headers: Header[] = [...(record.headers ?? []), { key: "id", ...read(config["table.field.event.id"]) }];
      const envelopeFields: [string, Datum][] = [];
      let partition: number | undefined;
      for (const { name, placement, alias } of placements) {
        if (!has(name) && !config["table.fields.additional.error.on.missing"]) continue;
        if (placement === "header") headers.push({ key: alias, ...read(name) });
        else if (placement === "envelope") envelopeFields.push([alias, read(name)]);
        else partition = (read(name).value as number | null) ?? undefined;
      }

      let result = payload;
      const isEmpty = payload.value === null || (typeof payload.value === "string" && payload.value.trim() === "");
      if (isEmpty && config["route.tombstone.on.empty.payload"]) result = { schema: undefined, value: null };
      else if (envelopeFields.length > 0) {
        const versionColumn = config["table.field.event.schema.version"];
        const version = versionColumn ? ((read(versionColumn).value as number | null) ?? undefined) : undefined;
        const name = rowSchema?.name?.replace(/[^.]*$/, (last) => `${route}.${last}`) ?? route;
        result = wrap([["payload", payload], ...envelopeFields], rowSchema && Schemas.struct([], { name, version }));
      }

      const key = read(config["table.field.event.key"]);
      const timeColumn = config["table.field.event.timestamp"];
      return {
        ...record,
        topic: rename(route) ?? route,
        partition,
        keySchema: key.schema,
        key: key.value,
        valueSchema: result.schema,
        value: result.value,
        timestampMs: (timeColumn ? timestampOf(read(timeColumn)) : undefined) ?? (eventMs as number | undefined),
        headers,
      };
    };
  },
});

function payloadOf(payload: Datum, given: ConfigOf<typeof config>, log: Log): Datum {
  if (!given["table.expand.json.payload"] || typeof payload.value !== "string") return payload;
  try {
    const keepsNulls = given["table.json.payload.null.behavior"] === "optional_bytes";
    return expandJson(payload.value, given["table.field.event.payload"], keepsNulls);
  } catch (error) {
    log.warn(`A payload of the outbox table stays a string. ${(error as Error).message}`);
    return payload;
  }
}

/** Returns a struct of the fields. It has a schema, with the name and version of `basis`, only if all fields have one. */
function wrap(fields: readonly [string, Datum][], basis: StructSchema | undefined): Datum {
  const isTyped = basis && fields.every(([, { schema }]) => schema);
  return {
    schema: isTyped
      ? withFields(
          basis,
          fields.map(([name, { schema }]) => ({ name, schema: schema! })),
        )
      : undefined,
    value: structOf(fields.map(([name, { value }]) => [name, value])),
  };
}

const unitsPerMs = new Map([
  [LogicalNames.timestamp, 1n],
  ["io.debezium.time.Timestamp", 1n],
  ["io.debezium.time.MicroTimestamp", 1000n],
  ["io.debezium.time.NanoTimestamp", 1_000_000n],
]);

function timestampOf({ schema, value }: Datum): number | undefined {
  if (value === null) return undefined;
  const units = unitsPerMs.get(schema?.name ?? "");
  let timestampMs = NaN;
  if (typeof value === "string") timestampMs = Date.parse(value);
  else if (units !== undefined) timestampMs = Number(BigInt(value as number) / units);
  if (Number.isNaN(timestampMs)) throw new DataError("table.field.event.timestamp must name a timestamp column.");
  return timestampMs;
}
