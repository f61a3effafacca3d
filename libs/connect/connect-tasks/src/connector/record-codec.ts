// Applies the converters of keys, values and headers. Nothing here creates a promise unless a converter waits for its registry.
import type { Header as RawHeader, IncomingRecord } from "@moldau/client";
import { type Access, ConfigError, parseConfig, withPrefix } from "@moldau/connect";
import type { ConnectRecord, Header, Properties, Schema, SinkRecord, Value } from "@moldau/connect";
import type { Converter, ConverterContext, ConverterPlugin, SchemaAndValue } from "@moldau/connectors-converters";
import type { Scope } from "../thread/scope";
import { blame, type Stage, type Step } from "./failures";
import type { Findings } from "./findings";

type Part = ConverterContext["part"];
type Bytes = Uint8Array | null;

const UNRESTRICTED: Access = { path: (path) => Promise.resolve(path), address: () => undefined };

export interface ConverterStep extends Step {
  readonly converter: Converter;
  readonly config?: Readonly<Record<string, unknown>>;
}

export interface SerializedRecord {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly headers: RawHeader[] | undefined;
}

/**
 * Converts between Connect's records and Kafka's bytes. Its methods throw, or reject with, `BadRecord` or the registry's
 * error.
 */
export class RecordCodec {
  constructor(readonly steps: Readonly<Record<Part, ConverterStep>>) {}

  serialize(record: ConnectRecord): SerializedRecord | Promise<SerializedRecord> {
    const { steps } = this;
    const { topic } = record;
    // Converters of headers never wait, and they run first so that no promise is left behind when one throws.
    const headers = record.headers?.map(({ key, value, schema }) => ({
      name: key,
      value: write(steps.header, topic, value, schema) as Bytes,
    }));
    const key = write(steps.key, topic, record.key, record.keySchema);
    if (isPromise(key)) {
      return key.then(async (key) => ({
        key,
        headers,
        value: await write(steps.value, topic, record.value, record.valueSchema),
      }));
    }
    const value = write(steps.value, topic, record.value, record.valueSchema);
    return isPromise(value) ? value.then((value) => ({ key, headers, value })) : { key, headers, value };
  }

  deserialize(record: IncomingRecord): SinkRecord | Promise<SinkRecord> {
    const { steps } = this;
    const key = read(steps.key, record, record.key);
    if (isPromise(key))
      return key.then(async (key) => this.join(record, key, await read(steps.value, record, record.value)));
    const value = read(steps.value, record, record.value);
    return isPromise(value) ? value.then((value) => this.join(record, key, value)) : this.join(record, key, value);
  }

  private join(record: IncomingRecord, key: SchemaAndValue, value: SchemaAndValue): SinkRecord {
    const { topic, partition, offset, timestampMs } = record;
    return {
      topic,
      originalTopic: topic,
      partition,
      offset,
      timestampMs: timestampMs < 0 ? undefined : timestampMs,
      key: key.value,
      keySchema: key.schema,
      value: value.value,
      valueSchema: value.schema,
      headers: record.headers.map(({ name, value }): Header => ({
        key: name,
        ...(read(this.steps.header, record, value) as SchemaAndValue),
      })),
    };
  }
}

export function isPromise<T>(value: T | Promise<T>): value is Promise<T> {
  return value instanceof Promise;
}

function write(step: ConverterStep, topic: string, value: Value | undefined, schema: Schema | undefined) {
  try {
    const bytes = step.converter.serialize(topic, value ?? null, schema);
    return isPromise(bytes) ? blamed(step, bytes) : bytes;
  } catch (error) {
    throw blame(step, error);
  }
}

function read(step: ConverterStep, { topic, headers }: IncomingRecord, bytes: Bytes) {
  try {
    const value = step.converter.deserialize(topic, bytes, headers);
    return isPromise(value) ? blamed(step, value) : value;
  } catch (error) {
    throw blame(step, error);
  }
}

function blamed<T>(step: Step, result: Promise<T>): Promise<T> {
  return result.catch((error: unknown) => {
    throw blame(step, error);
  });
}

export function converterStep(part: Part, className: string, converter: Converter): ConverterStep {
  return { converter, className, stage: `${part.toUpperCase()}_CONVERTER` as Stage, label: `The ${part} converter` };
}

export interface CodecOptions {
  /** Present if the connector captures tables. */
  readonly incompatibleSchemas?: "fail" | "relax" | undefined;
}

/** Returns undefined after it has added errors to `findings`. */
export async function createRecordCodec(
  properties: Properties,
  scope: Scope,
  findings: Findings,
  { incompatibleSchemas }: CodecOptions = {},
) {
  const create = (part: Part) => createConverter({ part, incompatibleSchemas }, properties, scope, findings);
  const key = await create("key");
  const value = await create("value");
  const header = await create("header");
  return key && value && header && new RecordCodec({ key, value, header });
}

/** A connector that does not name the converter gets the worker's, and its own keys take precedence over the worker's. */
async function createConverter(
  { part, incompatibleSchemas }: CodecOptions & { part: Part },
  given: Properties,
  scope: Scope,
  findings: Findings,
) {
  const { access, catalog, config: workerConfig, properties: workerProperties } = scope.worker;
  const key = `${part}.converter` as const;
  const prefix = `${key}.`;
  const ownName = given[key]?.trim();
  const plugin = await findings.attempt({ key }, async () => {
    const kinds = part === "header" ? (["converter", "header_converter"] as const) : (["converter"] as const);
    const found = (await catalog).find(ownName || workerConfig[key], kinds) as ConverterPlugin;
    if (part !== "header" || found.kind === "header_converter" || found.convertsHeaders) return found;
    throw new ConfigError(`${found.name} cannot convert headers.`);
  });
  if (!plugin) return undefined;
  const own = Object.keys(withPrefix(given, prefix));
  // With a text of its own, such as a URL, a connector could send the worker's credentials elsewhere.
  const keepsWorkerTexts = !ownName && own.every((name) => isChoice(plugin, name));
  const inherited = Object.entries(ownName ? {} : withPrefix(workerProperties, prefix))
    .filter(([name]) => keepsWorkerTexts || isChoice(plugin, name))
    .map(([name, value]) => [prefix + name, value] as const);
  const properties = { ...Object.fromEntries(inherited), ...given };
  // An unknown key of the worker is not the connector's fault. An unsupported one still fails it.
  const isUnknown = (name: string) => parseConfig(plugin, { [name]: "" }).unused.length > 0;
  const isForeign = (name: string) => name === "plugin.version" || (!own.includes(name) && isUnknown(name));
  const config = findings.parse(plugin, properties, { prefix, isListed: false, isForeign });
  if (!config) return undefined;
  // The operator's own files need no permission.
  const allowed = keepsWorkerTexts ? UNRESTRICTED : access;
  const context = {
    part,
    incompatibleSchemas,
    properties: withPrefix(properties, prefix),
    access: allowed,
    log: scope.log,
  };
  const converter = await findings.attempt({ key, prefix }, () => plugin.create(config, context));
  return converter && { ...converterStep(part, plugin.name, scope.own(converter)), config };
}

/** Whether the key has a boolean, a number or one of some fixed values, and so can name no host, file or secret. */
function isChoice({ config = {} }: ConverterPlugin, name: string): boolean {
  const definition = Object.hasOwn(config, name) ? config[name] : undefined;
  if (definition === undefined) return false;
  return ["boolean", "int", "long", "double"].includes(definition.type) || definition.values !== undefined;
}
