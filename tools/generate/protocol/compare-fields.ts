// Compares messages of the schema with the JSON schemas of an Apache Kafka release, field by field.
import {
  type Field,
  type Message,
  type VersionRange,
  parseVersions,
} from "../../../libs/wire/protocol/src/testing/schema";

interface KafkaField {
  name: string;
  type: string;
  versions?: string;
  nullableVersions?: string;
  default?: string | number | boolean | null;
  tag?: number | string;
  taggedVersions?: string;
  ignorable?: boolean | string;
  entityType?: string;
  fields?: KafkaField[];
}

export interface KafkaMessage {
  name: string;
  apiKey?: number;
  validVersions: string;
  flexibleVersions: string;
  fields: KafkaField[];
  commonStructs?: { name: string; fields: KafkaField[] }[];
}

const NAME_TYPES = new Set<string | undefined>(["topicName", "groupId", "transactionalId"]);
const isApi = ({ kind }: Message): boolean => kind === "request" || kind === "response";

const show = (range: VersionRange | undefined): string =>
  range === undefined
    ? "none"
    : range.to === Infinity
      ? `${range.from}+`
      : range.from === range.to
        ? `${range.from}`
        : `${range.from}-${range.to}`;

const parse = (text: string | undefined): VersionRange | undefined =>
  text === undefined || text === "none" ? undefined : parseVersions(text);

/** Limits the range to versions that both sides know, so that "0+" and "0-1" of a message with versions 0-1 are equal. */
function clip(range: VersionRange | undefined, bounds: VersionRange): string {
  if (range === undefined) return "none";
  const from = Math.max(range.from, bounds.from);
  const to = Math.min(range.to, bounds.to);
  return from > to ? "none" : show({ from, to });
}

const lower = (name: string): string => name.charAt(0).toLowerCase() + name.slice(1);

/** The default as text; "" for the type's zero value. */
function kafkaDefault(field: KafkaField): string {
  const text = field.default === undefined || field.default === null ? "" : String(field.default).toLowerCase();
  if (text === "" || text === "false" || text === "0") return "";
  if (text === "9223372036854775807") return "max";
  return text.startsWith("0x") ? String(Number(text)) : text;
}

/** How a message of the schema differs from Kafka's, a line for each property. Only versions that both have are compared. */
export function compareMessage(message: Message, kafka: KafkaMessage): string[] {
  const theirs = parseVersions(kafka.validVersions);
  const bounds = {
    from: Math.max(theirs.from, message.versions.from),
    to: Math.min(theirs.to, message.versions.to),
  };
  const flexibleFrom = parse(kafka.flexibleVersions)?.from ?? Infinity;
  const problems = compareFields(message, kafka, {
    ours: message.fields,
    theirs: kafka.fields,
    bounds,
    path: message.name,
  });
  if (message.key !== kafka.apiKey) problems.push(`${message.name}: API key ${message.key}, not ${kafka.apiKey}`);
  if (message.flexibleFrom !== flexibleFrom) {
    problems.push(`${message.name}: flexible from ${message.flexibleFrom}, not ${flexibleFrom}`);
  }
  return problems;
}

interface Compared {
  ours: readonly Field[];
  theirs: readonly KafkaField[];
  bounds: VersionRange;
  path: string;
}

function compareFields(message: Message, kafka: KafkaMessage, { ours, theirs, bounds, path }: Compared): string[] {
  const problems: string[] = [];
  const compare = (at: string, property: string, our: string, their: string): void => {
    if (our !== their) problems.push(`${at} ${property}: ${our}, not ${their}`);
  };
  const order: string[] = [];
  for (const their of theirs) {
    const at = `${path}.${lower(their.name)}`;
    const versions = parse(their.versions ?? their.taggedVersions);
    const our = ours.find((field) => field.name === lower(their.name));
    if (our === undefined) {
      if (clip(versions, bounds) !== "none") problems.push(`${at}: missing`);
      continue;
    }
    order.push(our.name);
    const type = (our.isArray ? "[]" : "") + (typeof our.type === "string" ? our.type : our.type.struct);
    compare(at, "type", type, their.type);
    compare(at, "versions", clip(our.versions, bounds), clip(versions, bounds));
    compare(at, "nullable", clip(our.nullable, bounds), clip(parse(their.nullableVersions), bounds));
    compare(at, "default", our.default ?? "", kafkaDefault(their));
    compare(at, "tag", String(our.tag?.number ?? "none"), String(their.tag ?? "none"));
    compare(at, "tagged", clip(our.tag?.versions, bounds), clip(parse(their.taggedVersions), bounds));
    compare(at, "ignorable", String(our.ignorable), String(String(their.ignorable) === "true"));
    // Kafka leaves some names unmarked, so only its marks are compared.
    if (isApi(message) && NAME_TYPES.has(their.entityType))
      compare(at, "entityType", String(our.entityType), their.entityType!);
    if (typeof our.type === "object") {
      const struct = our.type.struct;
      const inner = their.fields ?? kafka.commonStructs?.find((each) => each.name === struct)?.fields ?? [];
      problems.push(
        ...compareFields(message, kafka, {
          ours: message.structs.get(struct)!.fields,
          theirs: inner,
          bounds,
          path: at,
        }),
      );
    }
  }
  const common = ours.map((field) => field.name).filter((name) => order.includes(name));
  if (common.join() !== order.join()) problems.push(`${path}: order ${common.join()}, not ${order.join()}`);
  for (const our of ours) {
    if (order.includes(our.name)) continue;
    // An additional field must belong to a later version, or be a tag that was added later.
    if (our.tag === undefined && clip(our.versions, bounds) !== "none")
      problems.push(`${path}.${our.name}: not in Kafka`);
  }
  return problems;
}
