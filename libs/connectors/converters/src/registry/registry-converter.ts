/**
 * The converter for all formats that use the schema registry. It looks up the schema of each record in the registry, and
 * caches the resulting encoder (a `Writing`) or decoders (a `Reading`). Only a cache miss returns a promise.
 */
import { BoundedMap } from "@moldau/base";
import { isOutage } from "@moldau/extensions";
import { ConfigError, DataError, errorKindOf, RetriableError, type Schema, Schemas, type Value } from "@moldau/connect";
import { type Codec, type CompiledSchema, compileSchema, readFrame, type SchemaId } from "@moldau/schema-codecs";
import { type SchemaSource, subjectName, writeSchemaId } from "@moldau/schema-codecs";
import { type RegistryClient, type SchemaChoice, type SchemaRegistryError, writerFor } from "@moldau/serdes";
import { type Converter, type ConverterContext, NULL, type RawHeader, type SchemaAndValue } from "../converter";
import { relaxCompatibility } from "./follow-table";
import type { Format } from "./format";
import { openRegistry } from "./open-registry";
import { type RegistryConfig, SUBJECT_STRATEGIES } from "./registry-keys";

interface Writing {
  readonly encode: (value: Value) => Uint8Array;
  /** Set if the subject's latest version is used, because that can change. */
  readonly validUntilMs: number | undefined;
}

interface Reading {
  readonly source: SchemaSource;
  readonly compiled: CompiledSchema;
  readonly decoders: Map<Codec, (payload: Uint8Array) => SchemaAndValue>;
}

/** The caches are bounded, because the records decide how many schemas and topics there are. */
const CACHED_MAX = 1_000;
/** The cache key for values without a schema. */
const NO_SCHEMA = {};
/** Keys without a schema are usually of these types. */
const IMPLIED: Readonly<Record<string, Schema>> = { string: Schemas.string(), boolean: Schemas.boolean() };
const BYTES = Schemas.bytes();

/** @throws ConfigError */
export async function openRegistryConverter(
  format: Format,
  config: RegistryConfig,
  context: ConverterContext,
): Promise<Converter> {
  if (config["auto.register.schemas"] && (config["use.latest.version"] || config["use.schema.id"] >= 0)) {
    throw new ConfigError("use.latest.version and use.schema.id need auto.register.schemas=false.", {
      key: "auto.register.schemas",
    });
  }
  return new RegistryConverter(
    format,
    await openRegistry(config, context.access),
    config,
    context.part === "key",
    context,
  );
}

class RegistryConverter implements Converter {
  private readonly writings = new WeakMap<object, Map<string, Writing>>();
  private readonly readings = new BoundedMap<string | number, Reading>(CACHED_MAX);

  constructor(
    private readonly format: Format,
    private readonly registry: RegistryClient,
    private readonly config: RegistryConfig,
    private readonly isKey: boolean,
    private readonly context: ConverterContext,
  ) {}

  serialize(topic: string, value: Value, given: Schema | undefined): Uint8Array | null | Promise<Uint8Array> {
    if (value === null) return null;
    const schema = given ?? (ArrayBuffer.isView(value) ? BYTES : IMPLIED[typeof value]);
    const known = this.writings.get(schema ?? NO_SCHEMA)?.get(topic);
    const isValid = known && (known.validUntilMs === undefined || performance.now() < known.validUntilMs);
    if (isValid) return classified(() => known.encode(value));
    return this.findWriting(topic, schema)
      .then(({ encode }) => encode(value))
      .catch(throwClassified);
  }

  deserialize(
    topic: string,
    bytes: Uint8Array | null,
    headers?: readonly RawHeader[],
  ): SchemaAndValue | Promise<SchemaAndValue> {
    if (bytes === null) return NULL;
    const frame = classified(() => readFrame(bytes, { isKey: this.isKey, headers }));
    const decode = ({ source, compiled, decoders }: Reading): SchemaAndValue => {
      const { codec, payload } = frame.open(compiled);
      if (!decoders.has(codec)) decoders.set(codec, this.format.decoder({ source, codec }));
      return decoders.get(codec)!(payload);
    };
    const known = this.readings.get(frame.schemaId.guid ?? frame.schemaId.id);
    return known
      ? classified(() => decode(known))
      : this.findReading(frame.schemaId, topic).then(decode).catch(throwClassified);
  }

  async check(): Promise<void> {
    await this.registry.request("GET", "/schemas/types").catch(throwClassified);
  }

  close(): void {
    this.registry.close();
  }

  private async findWriting(topic: string, schema: Schema | undefined): Promise<Writing> {
    const { format, config, registry, isKey } = this;
    const strategyName = config[isKey ? "key.subject.name.strategy" : "value.subject.name.strategy"];
    const own = { schemaType: format.schemaType, schema: format.schemaText(schema) };
    const choice: SchemaChoice = {
      schema: own,
      strategy: SUBJECT_STRATEGIES[strategyName as keyof typeof SUBJECT_STRATEGIES],
      register: config["auto.register.schemas"],
      normalize: config["normalize.schemas"],
      id: config["use.schema.id"] >= 0 ? config["use.schema.id"] : undefined,
      version: config["use.latest.version"] ? "latest" : undefined,
    };
    const { id } = await writerFor(registry, choice, { topic, isKey }).catch(async (cause: SchemaRegistryError) => {
      const { incompatibleSchemas, log } = this.context;
      if (cause.status !== 409 || !incompatibleSchemas) throw cause;
      const subject = subjectName(choice.strategy ?? "topic", { topic, isKey }, compileSchema(own).codec().name);
      const mayRelax = incompatibleSchemas === "relax";
      const option = mayRelax
        ? ""
        : " With incompatible.schema.handling.mode=relax, the connector sets it in Moldau's registry.";
      if (!mayRelax || !(await relaxCompatibility(registry, subject)))
        throw new DataError(
          `The table's new schema needs the compatibility level NONE on the subject ${subject}.${option} The schema registry responded: ${cause.message}`,
          { cause },
        );
      log?.info(`After an incompatible migration, the subject ${subject} has the compatibility level NONE.`);
      // The client caches a rejection, but not under a choice that names its subject.
      return writerFor(registry, { ...choice, subject }, { topic, isKey });
    });
    // A foreign schema is one that the configuration selects in the registry, instead of the one derived from the record.
    const isForeign = choice.id !== undefined || choice.version !== undefined;
    const { source, compiled } = isForeign
      ? await this.findReading({ id }, topic)
      : { source: own, compiled: compileSchema(own) };
    const codec = compiled.codec();
    const writing = {
      encode: format.encoder(schema, { source, codec, isForeign }, writeSchemaId({ id }, codec)),
      validUntilMs: choice.version ? performance.now() + registry.latestTtlMs : undefined,
    };
    const topics = this.writings.get(schema ?? NO_SCHEMA) ?? new BoundedMap<string, Writing>(CACHED_MAX);
    this.writings.set(schema ?? NO_SCHEMA, topics.set(topic, writing));
    return writing;
  }

  private async findReading(schemaId: SchemaId, topic: string): Promise<Reading> {
    const { registry, format } = this;
    const subject = `${topic}-${this.isKey ? "key" : "value"}`;
    // The subject is a guess, which lets a caller who may read only that subject fetch the schema.
    const schema = await registry.schema(schemaId, subject).catch((error: SchemaRegistryError) => {
      if (error.status !== 403 && error.status !== 404) throw error;
      return registry.schema(schemaId);
    });
    const name = schemaId.guid ?? schemaId.id;
    const { schemaType = "AVRO" } = schema;
    if (schemaType !== format.schemaType) {
      throw new DataError(
        `The schema ${name} has the type ${schemaType}, which ${format.converterName} does not support.`,
      );
    }
    const source = await registry.withReferences(schema, schema.subject ?? subject);
    const reading = { source, compiled: compileSchema(source), decoders: new Map() };
    this.readings.set(name, reading);
    return reading;
  }
}

function classified<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    return throwClassified(error);
  }
}

/**
 * Rethrows an error as a Connect error. The registry's client is a bundle of its own, so its errors are recognized by their
 * names.
 */
function throwClassified(cause: unknown): never {
  const { name, message, status, code, retriable } = cause as SchemaRegistryError;
  if (errorKindOf(cause)) throw cause;
  if (name !== "SchemaRegistryError" && !isOutage(cause)) throw new DataError(message, { cause });
  if (retriable) throw new RetriableError(`The schema registry is unavailable: ${message}`, { cause });
  // The registry has its own error codes, such as 40403. Without one, a 404 or 422 suggests a wrong URL.
  const hasRegistryCode = (status === 404 || status === 422) && code !== status;
  const concernsSchema = status === 409 || hasRegistryCode;
  if (concernsSchema) throw new DataError(`The schema registry responded: ${message}`, { cause });
  throw new ConfigError(`The schema registry rejected a request: ${message}`, { key: "schema.registry.url", cause });
}
