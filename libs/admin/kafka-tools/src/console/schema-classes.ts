// Confluent's formatters and readers for Kafka's console tools. Source: SchemaMessageFormatter.java, SchemaMessageReader.java.
import type { ClientOptions, IncomingRecord, OutgoingRecord } from "@moldau/client";
import type { Form, RegistryClient, SchemaChoice, SchemaReference, SubjectStrategy } from "@moldau/serdes";
import { registryOptions } from "@moldau/admin-kit";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolError, ToolUsageError } from "../tool-error";
import { formatterOf } from "./record-formatter";

type Properties = ReadonlyMap<string, string>;
type Part = "key" | "value";
export type LineEncoder = <R extends Pick<OutgoingRecord, "key" | "value">>(record: R, line: number) => R;

const languages = [
  { tool: "avro", prefix: "Avro", schemaType: "AVRO" },
  { tool: "json-schema", prefix: "json.JsonSchema", schemaType: "JSON" },
  { tool: "protobuf", prefix: "protobuf.Protobuf", schemaType: "PROTOBUF" },
].map(({ prefix, ...rest }) => ({
  ...rest,
  formatter: `io.confluent.kafka.formatter.${prefix}MessageFormatter`,
  "line-reader": `io.confluent.kafka.formatter.${prefix}MessageReader`,
}));

const strategies: ReadonlyMap<string, SubjectStrategy> = new Map([
  ["TopicNameStrategy", "topic"],
  ["RecordNameStrategy", "record"],
  ["TopicRecordNameStrategy", "topic-record"],
]);

const integerBits: ReadonlyMap<string, number> = new Map([
  ["ShortSerializer", 16],
  ["IntegerSerializer", 32],
  ["LongSerializer", 64],
]);

/** Derives Confluent's tools, such as kafka-avro-console-consumer, from a console tool. Only the default class differs. */
export function schemaTwins(tool: KafkaTool, flag: "formatter" | "line-reader"): KafkaTool[] {
  const schema = flag === "formatter" ? "--from-beginning" : "--property value.schema.file=FILE";
  const example = `--bootstrap-server localhost:9092 --topic orders --property schema.registry.url=http://localhost:8081 ${schema}`;
  return languages.map((language) => ({
    ...tool,
    name: tool.name.replace("kafka-", `kafka-${language.tool}-`),
    purpose:
      flag === "formatter"
        ? `print ${language.tool} records as JSON`
        : `send lines of JSON as ${language.tool} records`,
    examples: [[example, "one record per line"]],
    command: {
      ...tool.command!,
      options: tool.command!.options.map((each) => (each.flag === flag ? { ...each, default: language[flag] } : each)),
    },
  }));
}

/** Returns undefined if the option's class is not one of Confluent's. */
export function schemaTypeOf({ options }: ToolRun, flag: "formatter" | "line-reader"): string | undefined {
  return languages.find((language) => simpleName(language[flag]) === simpleName(options.value(flag)))?.schemaType;
}

/** Reads all three formats, whichever class was named. */
export async function schemaFormatter(
  tool: ToolRun,
  client: ClientOptions,
  properties: Properties,
): Promise<(record: IncomingRecord) => Promise<Uint8Array | undefined>> {
  const { printJson, readRecord } = await import("@moldau/serdes");
  const registry = await registryFor(tool, client, properties);
  const form = formOf(properties);
  const decodesKeys = isTrue(properties, "print.key") && !properties.has("key.deserializer");
  const idSeparator = isTrue(properties, "print.schema.ids")
    ? (properties.get("schema.id.separator") ?? "\t")
    : undefined;
  const format = formatterOf("DefaultMessageFormatter", new Map([...properties, ["value.deserializer", ""]]));
  const decode = async (record: IncomingRecord, part: Part) => {
    const { topic, headers, [part]: bytes } = record;
    const read = bytes && (await readRecord(registry, bytes, { topic, headers, isKey: part === "key", form }));
    const text = read ? printJson(read.value) : (properties.get("null.literal") ?? "null");
    return Buffer.from(idSeparator === undefined ? text : `${text}${idSeparator}${read && (read.id ?? read.guid)}`);
  };
  return async (record) =>
    format({
      ...record,
      key: decodesKeys ? await decode(record, "key") : record.key,
      value: await decode(record, "value"),
    });
}

export async function schemaReader(tool: ToolRun, client: ClientOptions, properties: Properties): Promise<LineEncoder> {
  const { parseJson, writerFor } = await import("@moldau/serdes");
  const registry = await registryFor(tool, client, properties);
  const topic = tool.options.required("topic");
  const form = formOf(properties);
  const encoderOf = async (part: Part) => {
    const writer = await writerFor(registry, await choiceOf(tool, part, properties), { topic, isKey: part === "key" });
    return (text: string) => writer.encode(parseJson(text), form);
  };
  const hasKeySchema = isTrue(properties, "parse.key") && !properties.has("key.serializer");
  const key = hasKeySchema ? await encoderOf("key") : plainSerializer(properties.get("key.serializer"));
  const value = await encoderOf("value");
  registry.close();
  return (record, line) => {
    try {
      return {
        ...record,
        key: typeof record.key === "string" ? key(record.key) : null,
        value: typeof record.value === "string" ? value(record.value) : null,
      };
    } catch (error) {
      throw new ToolError(`Error serializing line number ${line}: ${(error as Error).message}`);
    }
  };
}

async function choiceOf(tool: ToolRun, part: Part, properties: Properties): Promise<SchemaChoice> {
  const own = (key: string) => properties.get(`${part}.${key}`);
  const file = own("schema.file");
  const id = own("schema.id");
  const strategyClass = own("subject.name.strategy");
  const text = own("schema") ?? (file && (await tool.terminal.readFile(file)));
  const register = isTrue(properties, "auto.register.schemas", isTrue(properties, "auto.register", true));
  const usesLatest = isTrue(properties, "use.latest.version") && !(register && text);
  if (!text && id === undefined && !usesLatest) {
    throw new ToolUsageError(
      `The ${part} needs a schema: set ${part}.schema, ${part}.schema.id or ${part}.schema.file with --property`,
    );
  }
  if (id !== undefined && !/^\d+$/.test(id)) throw new ToolUsageError(`${part}.schema.id=${id} is not a number`);
  const strategy = strategies.get(simpleName(strategyClass ?? "TopicNameStrategy"));
  if (!strategy) throw unsupported(strategyClass!, [...strategies.keys()]);
  const references = JSON.parse(own("refs") ?? "[]") as SchemaReference[];
  return {
    schema: text ? { schemaType: schemaTypeOf(tool, "line-reader"), schema: text, references } : undefined,
    id: id === undefined ? undefined : Number(id),
    version: usesLatest ? "latest" : undefined,
    message: own("schema.full.name"),
    normalize: isTrue(properties, "normalize.schemas"),
    register,
    strategy,
  };
}

function plainSerializer(className = "StringSerializer"): (text: string) => Uint8Array {
  if (simpleName(className) === "StringSerializer") return (text) => Buffer.from(text);
  const bits = integerBits.get(simpleName(className));
  if (bits === undefined) throw unsupported(className, ["StringSerializer", ...integerBits.keys()]);
  return (text) => {
    if (!/^-?\d+$/.test(text) || BigInt.asIntN(bits, BigInt(text)) !== BigInt(text)) {
      throw new Error(`the key is not an integer of ${bits} bits`);
    }
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(BigInt(text));
    return bytes.subarray(-bits / 8);
  };
}

async function registryFor(
  { terminal }: ToolRun,
  client: ClientOptions,
  properties: Properties,
): Promise<RegistryClient> {
  const { createRegistryClient } = await import("@moldau/serdes");
  // As with Confluent's tools, the registry receives the cluster's credentials only on request.
  const sasl = properties.get("basic.auth.credentials.source") === "SASL_INHERIT" ? client.sasl : undefined;
  return createRegistryClient(
    await registryOptions({ ...client, sasl, properties }, properties.get("schema.registry.url"), terminal),
  );
}

/** Scripts for Confluent's tools expect Avro's own JSON encoding. */
function formOf(properties: Properties): Form {
  return isTrue(properties, "plain.json") ? "json" : "avro-json";
}

function isTrue(properties: Properties, key: string, preset = false): boolean {
  return (properties.get(key)?.trim().toLowerCase() ?? String(preset)) === "true";
}

function simpleName(className = ""): string {
  return className.slice(className.lastIndexOf(".") + 1);
}

function unsupported(className: string, known: readonly string[]): ToolError {
  return new ToolError(`${className}: Java classes are not supported, except for ${known.join(", ")}`);
}
