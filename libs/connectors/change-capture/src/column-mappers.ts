// Masking, hashing and truncation of columns, and the parameters that name a column's database type.
import { createHash, getHashes } from "node:crypto";
import { ConfigError, type Properties, type Schema, type Value } from "@moldau/connect";
import type { ChangeCaptureConfig } from "./config";
import { anyOf, type NameFilter } from "./filters";
import { type Column, namesOf, qualifiedName, type TableId } from "./table";
import { withoutSalt } from "./unmatched-patterns";

export interface MappedColumn {
  readonly schema: Schema;
  readonly map?: ((value: Value) => Value) | undefined;
  /** Replaces the placeholder of the column. */
  readonly placeholder?: Value;
}

/** Returns undefined for a column of a type that it does not apply to. */
type Mapper = (column: Column) => MappedColumn | undefined;

const MASK_LENGTH_MAX = 1 << 20;

/**
 * Returns a function that gives a column its schema and its mapping of values, from keys such as `column.mask.with.12.chars`.
 * The first rule that applies to the column wins, and a mask that cannot apply is a ConfigError.
 * @throws ConfigError, so that a misspelled key does not leave a column unmasked
 */
export function columnMappers(
  config: ChangeCaptureConfig,
  properties: Properties,
  warn: (message: string) => void,
): (table: TableId, column: Column) => MappedColumn {
  const rules: { key: string; matches: NameFilter; mapper: Mapper }[] = Object.keys(properties)
    .filter((key) => /^column\.(mask|truncate)\./.test(key))
    // Masks come before truncation, so that a column that matches both reveals nothing.
    .sort()
    .map((key) => ({ key, matches: anyOf(key, [properties[key]!]), mapper: mapperOf(key) }));
  const byColumn = anyOf("column.propagate.source.type", config["column.propagate.source.type"]);
  const byType = anyOf("datatype.propagate.source.type", config["datatype.propagate.source.type"]);

  return (id, column) => {
    const table = qualifiedName(id);
    const name = `${table}.${column.name}`;
    const matching = rules.filter(({ matches }) => namesOf(id).some((each) => matches(`${each}.${column.name}`)));
    for (const { key, mapper } of matching) {
      const mapped = mapper(column);
      if (mapped) return mapped;
      const problem = `${withoutSalt(key)} has no effect on ${name}, which is not text. To hide its values, use column.exclude.list.`;
      if (key.startsWith("column.mask.")) throw new ConfigError(problem, { key });
      warn(problem);
    }
    const schema = byColumn(name) || byType(`${table}.${column.typeName}`) ? withSourceType(column) : column.schema;
    return { schema: column.baseType ? withBaseType(schema, column.baseType) : schema };
  };
}

function mapperOf(key: string): Mapper {
  const [, action, length] = /^column\.(mask\.with|truncate\.to)\.(\d+)\.chars$/.exec(key) ?? [];
  if (action === "truncate.to") return truncate(Number(length));
  if (action === "mask.with" && Number(length) <= MASK_LENGTH_MAX) return mask("*".repeat(Number(length)));

  const [, v2, javaName, salt] = /^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/.exec(key) ?? [];
  if (javaName === undefined || salt === undefined) {
    throw new ConfigError(
      "A key for masking must have the form column.mask.with.N.chars, column.truncate.to.N.chars or column.mask.hash.v2.ALGORITHM.with.salt.SALT.",
      { key },
    );
  }
  const algorithm = javaName.toLowerCase().replace(/^sha-/, "sha").replace("/", "-");
  if (!getHashes().includes(algorithm)) {
    throw new ConfigError(`The hash algorithm ${javaName} is unknown. Use SHA-256, for example.`, { key });
  }
  return hash((text) =>
    createHash(algorithm)
      .update(salt)
      .update(v2 ? text : javaSerialized(text))
      .digest("hex"),
  );
}

function mask(replacement: string): Mapper {
  return ({ schema }) =>
    schema.type === "string"
      ? { schema: withParameters(schema, { masked: "true" }), map: () => replacement, placeholder: replacement }
      : undefined;
}

function hash(digest: (text: string) => string): Mapper {
  return ({ schema, length }) => {
    if (schema.type !== "string") return undefined;
    return {
      schema: withParameters(schema, { masked: "true" }),
      map: (value) => (value === null ? value : digest(value as string).slice(0, length || undefined)),
    };
  };
}

function truncate(length: number): Mapper {
  return ({ schema }) => {
    if (schema.type !== "string" && (schema.type !== "bytes" || schema.name !== undefined)) return undefined;
    return {
      schema: withParameters(schema, { truncateLength: String(length) }),
      map: (value) => (value === null ? value : (value as string | Uint8Array).slice(0, length)),
    };
  };
}

/**
 * The first version of hashing digests what Java's ObjectOutputStream writes: a header, a length and modified
 * UTF-8.
 */
function javaSerialized(text: string): Buffer {
  const bytes: number[] = [];
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit > 0 && unit < 0x80) bytes.push(unit);
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 0x3f));
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
  }
  const [tag, digits] = bytes.length > 0xffff ? ["7c", 16] : ["74", 4];
  const header = Buffer.from(`aced0005${tag}${bytes.length.toString(16).padStart(digits, "0")}`, "hex");
  return Buffer.concat([header, Buffer.from(bytes)]);
}

function withSourceType({ schema, name, typeName, length, scale }: Column): Schema {
  return withParameters(schema, {
    "__debezium.source.column.type": typeName.toUpperCase(),
    ...(length !== undefined && { "__debezium.source.column.length": String(length) }),
    ...(scale !== undefined && { "__debezium.source.column.scale": String(scale) }),
    "__debezium.source.column.name": name,
  });
}

function withBaseType(schema: Schema, baseType: string): Schema {
  if (schema.type === "array") return { ...schema, items: withBaseType(schema.items, baseType) };
  return withParameters(schema, { "moldau.base.type": baseType });
}

function withParameters(schema: Schema, parameters: Record<string, string>): Schema {
  return { ...schema, parameters: { ...schema.parameters, ...parameters } };
}
