// The `post` section of a case: the sources of the catalog, and the topics with their formats and schemas.
import { parseExactly } from "@moldau/row-formats";
import { formatType } from "@moldau/rows";
import { isObject, type Json, type JsonObject } from "@moldau/schema-language";
import { type Column, columnsOf, hasWrappingChoice, parseColumns, resolveType, type Source } from "@moldau/sql";
import { formatOfRole, type Role, subjectOf } from "@moldau/sql-engine";
import { compareJson, Difference } from "./compare";
import type { LocalEngine } from "./local-engine";
import { listOf, objectOf, objectsOf, plainText, requiredTextOf, textOf } from "./test-file";

const ROLES = ["key", "value"] as const;

/** Fails unless `expected` is absent or has the text of `actual`. */
type Check = (aspect: string, expected: string | undefined, actual: string | number | boolean | undefined) => void;

function checkerOf(subject: string): Check {
  return (aspect, expected, actual = "none") => {
    if (expected === undefined || expected === String(actual)) return;
    throw new Difference(`${subject}: ${aspect} is ${actual}, but ${expected} was expected.`);
  };
}

/** @throws Difference */
export async function checkPostConditions(post: JsonObject, engine: LocalEngine): Promise<void> {
  for (const entry of objectsOf(post, "sources")) checkSource(entry, engine);
  const topics = objectOf(post, "topics");
  const blacklist = textOf(topics, "blacklist");
  if (blacklist !== undefined) {
    const pattern = new RegExp(`^(?:${blacklist})$`);
    const found = [...(await engine.ports.topics.list()), ...engine.internalTopics()].find((topic) =>
      pattern.test(topic),
    );
    if (found !== undefined) throw new Difference(`Topic ${found} matches the blacklist ${blacklist}.`);
  }
  for (const entry of objectsOf(topics, "topics")) await checkTopic(entry, engine);
}

function checkSource(entry: JsonObject, { catalog }: LocalEngine): void {
  const name = requiredTextOf(entry, "name");
  const source = catalog.sources.get(name);
  if (!source) throw new Difference(`There is no stream or table ${name}.`);
  const check = checkerOf(name);
  check("the type", textOf(entry, "type")?.toUpperCase(), source.kind);
  check("isSource", textOf(entry, "isSource"), source.readOnly);
  const schema = textOf(entry, "schema");
  if (schema !== undefined) {
    const columns = parseColumns(schema).map(({ name: { text }, type, constraint, headerKey }): Column => ({
      name: text,
      type: resolveType(type, catalog.types),
      role: roleOf(constraint),
      headerKey,
    }));
    check("the schema", schemaText(columns), schemaText(source.columns));
  }
  for (const role of ROLES) {
    checkFormat(entry.get(`${role}Format`), source, role, check);
    if (entry.has(`${role}Features`))
      check(`the ${role}'s wrapping`, featuresText(entry, `${role}Features`), wrappingOf(source, role));
  }
}

function schemaText(columns: readonly Column[]): string {
  const quote = (name: string) => `\`${name}\``;
  const suffixOf = ({ role, headerKey }: Column) =>
    ({ key: " KEY", value: "", header: headerKey === undefined ? " HEADERS" : ` HEADER('${headerKey}')` })[role];
  return (["key", "value", "header"] as const)
    .flatMap((role) => columnsOf({ columns }, role))
    .map((column) => `${quote(column.name)} ${formatType(column.type, quote)}${suffixOf(column)}`)
    .join(", ");
}

function featuresText(entry: JsonObject, list: string): string {
  return listOf(entry, list).map(plainText).join(", ") || "none";
}

/** ksqlDB names the wrapping only where a statement could have chosen it, or where a key is bare. */
function wrappingOf(source: Source, role: Role): string | undefined {
  const format = formatOfRole(source, role);
  if (format.unwrapped === undefined || (role === "key" && !hasWrappingChoice(format))) return undefined;
  return format.unwrapped ? "UNWRAP_SINGLES" : "WRAP_SINGLES";
}

function checkFormat(json: Json | undefined, source: Source, role: Role, check: Check): void {
  if (json === undefined || json === null) return;
  const entry: JsonObject = isObject(json) ? json : new Map([["format", json]]);
  const format = formatOfRole(source, role);
  const properties = objectOf(entry, "properties");
  check(`the ${role} format`, textOf(entry, "format")?.toUpperCase(), format.name);
  check(`the ${role}'s schema name`, textOf(properties, "fullSchemaName"), format.fullName);
  check(`the ${role}'s delimiter`, textOf(properties, "delimiter"), format.delimiter);
  check(
    `the ${role}'s representation of null`,
    textOf(properties, "nullableRepresentation")?.toLowerCase(),
    format.nullable,
  );
  if (entry.has("features")) check(`the ${role}'s wrapping`, featuresText(entry, "features"), wrappingOf(source, role));
  if (role === "value") return;
  const { window } = source;
  check("the window type", textOf(entry, "windowType")?.toUpperCase(), window?.type);
  check("the window size", textOf(entry, "windowSize"), window?.type === "SESSION" ? undefined : window?.sizeMs);
}

async function checkTopic(entry: JsonObject, { sources, ports }: LocalEngine): Promise<void> {
  const topic = requiredTextOf(entry, "name");
  const source = sources.find((each) => each.topic === topic);
  if (!source) {
    const hint = topic.startsWith("_confluent-ksql-")
      ? " Internal topics have other names and formats than in ksqlDB."
      : "";
    throw new Difference(`No stream or table has the topic ${topic}.${hint}`);
  }
  const check = checkerOf(`Topic ${topic}`);
  check("the number of partitions", textOf(entry, "partitions"), source.partitions);
  for (const role of ROLES) {
    checkFormat(entry.get(`${role}Format`), source, role, check);
    const expected = entry.get(`${role}Schema`) ?? null;
    if (expected === null) continue;
    const registered = await ports.registry.latest(subjectOf(topic, role));
    if (!registered) throw new Difference(`Topic ${topic} has no ${role} schema.`);
    if (registered.schemaType === "PROTOBUF") {
      const [a, b] = [plainText(expected), registered.schema].map((text) => text.replace(/\s+/g, " ").trim());
      check(`the ${role} schema`, a, b);
    } else {
      const difference = compareJson(expected, parseExactly(registered.schema), undefined, `${role}Schema`);
      if (difference !== undefined) throw new Difference(`Topic ${topic}: ${difference}.`);
    }
  }
}

function roleOf(constraint: string | undefined): Column["role"] {
  if (constraint === undefined) return "value";
  return constraint.endsWith("KEY") ? "key" : "header";
}
