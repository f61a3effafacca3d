// The properties of a WITH clause.
import { type FormatName, formatTraits } from "@moldau/rows";
import type { KeyWindow } from "@moldau/sql-catalog";
import { abbreviate, nearest, NO_SPAN, type Property, type Span, SqlError, type TimeUnit, UNIT_MS } from "../syntax";

const ofBothParts = (name: string) => [`KEY_${name}`, `VALUE_${name}`];

const SINK_PROPERTIES = [
  ...["KAFKA_TOPIC", "PARTITIONS", "REPLICAS", "RETENTION_MS", "TIMESTAMP", "TIMESTAMP_FORMAT"],
  ...["FORMAT", "WRAP_SINGLE_VALUE", "VALUE_AVRO_SCHEMA_FULL_NAME"],
  ...["FORMAT", "DELIMITER", "SCHEMA_ID", "SCHEMA_FULL_NAME", "PROTOBUF_NULLABLE_REPRESENTATION"].flatMap(ofBothParts),
];

const PROPERTIES = {
  createSource: [...SINK_PROPERTIES, "WINDOW_TYPE", "WINDOW_SIZE", "CHANGE_FORMAT", "TIME_UNIT", "CAPTURE"],
  createAsSelect: SINK_PROPERTIES,
  createView: ["KAFKA_TOPIC", "PARTITIONS", "REPLICAS", "FORMAT", "KEY_FORMAT", "VALUE_FORMAT"],
  insertSelect: ["QUERY_ID"],
};

export const FORMAT_NAMES = Object.keys(formatTraits) as FormatName[];

/** One of `choices`, ignoring case. @throws SqlError */
export function choiceOf<T extends string>(what: string, text: string, choices: readonly T[], at?: Span): T {
  const choice = choices.find((each) => each === text.toUpperCase());
  if (choice !== undefined) return choice;
  throw new SqlError(`${what} is one of ${choices.join(", ")}, not '${abbreviate(text)}'.`, at, nearest(text, choices));
}

/** The constructor and all methods throw a SqlError that points at the property. */
export class WithClause {
  private readonly byName = new Map<string, Property>();

  constructor(statement: { readonly kind: keyof typeof PROPERTIES; readonly properties: readonly Property[] }) {
    const known = PROPERTIES[statement.kind];
    for (const property of statement.properties) {
      const name = property.name.text.toUpperCase();
      if (name === "KEY") {
        const reason = "The property KEY is from older versions of ksqlDB. Declare the column with KEY or PRIMARY KEY.";
        throw new SqlError(reason, property.name.at);
      }
      if (!known.includes(name)) {
        throw new SqlError(
          `This statement has no property ${abbreviate(name)}.`,
          property.name.at,
          nearest(name, known),
        );
      }
      if (property.value.value !== null) this.byName.set(name, property);
    }
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  at(name: string): Span {
    return this.byName.get(name)?.value.at ?? NO_SPAN;
  }

  error(name: string, problem: string): SqlError {
    return new SqlError(`${name} ${problem}`, this.at(name));
  }

  text(name: string): string | undefined {
    const literal = this.byName.get(name)?.value;
    if (!literal) return undefined;
    if (literal.value === "") throw this.error(name, "cannot be empty.");
    return typeof literal.value === "string" ? literal.value : literal.text;
  }

  integer(name: string, { min = 1, max = 2 ** 31 - 1 } = {}): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^-?\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw this.error(name, `must be an integer from ${min} to ${max}.`);
  }

  choice<T extends string>(name: string, choices: readonly T[]): T | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : choiceOf(name, text, choices, this.at(name));
  }

  /** The format that the clause names for keys or values. */
  format(part: "KEY" | "VALUE"): FormatName | undefined {
    if (this.has("FORMAT") && this.has(`${part}_FORMAT`)) {
      throw this.error(`${part}_FORMAT`, "cannot be combined with FORMAT, which sets the format of keys and values.");
    }
    return this.choice("FORMAT", FORMAT_NAMES) ?? this.choice(`${part}_FORMAT`, FORMAT_NAMES);
  }

  topic(): string | undefined {
    const topic = this.text("KAFKA_TOPIC");
    return topic === undefined ? undefined : checkedTopic(topic, this.at("KAFKA_TOPIC"));
  }

  window(): KeyWindow | undefined {
    const type = this.choice("WINDOW_TYPE", ["SESSION", "TUMBLING", "HOPPING"] as const);
    const size = this.text("WINDOW_SIZE");
    if (type === undefined || type === "SESSION") {
      if (size !== undefined) throw this.error("WINDOW_SIZE", "requires a WINDOW_TYPE of TUMBLING or HOPPING.");
      return type && { type };
    }
    if (size === undefined) throw this.error("WINDOW_TYPE", `${type} requires WINDOW_SIZE, such as '10 SECONDS'.`);
    const [, amount, unit] = /^\s*(\d+)\s+([A-Z]+?)S?\s*$/.exec(size.toUpperCase()) ?? [];
    const sizeMs = Number(amount) * (UNIT_MS.get(`${unit}S` as TimeUnit) ?? NaN);
    if (Number.isSafeInteger(sizeMs) && sizeMs > 0) return { type, sizeMs };
    throw this.error("WINDOW_SIZE", "must be a duration such as '10 SECONDS'.");
  }
}

/** @throws SqlError */
export function checkedTopic(topic: string, at: Span): string {
  if (/^[\w.-]{1,249}$/.test(topic) && topic !== "." && topic !== "..") return topic;
  throw new SqlError(
    `'${abbreviate(topic)}' is not a valid topic name. Set KAFKA_TOPIC to at most 249 letters, digits, '.', '_' and '-'.`,
    at,
  );
}
