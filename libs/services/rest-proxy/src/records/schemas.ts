// Keys and values in Avro, JSON Schema and Protobuf. Avro is written in its own JSON encoding, as with Confluent's
// proxy.
import type { IncomingRecord } from "@moldau/client";
import { ANONYMOUS, type Caller, type Exchange, HttpError } from "@moldau/services-kit";
import type * as Serdes from "@moldau/serdes";
import { Code } from "../api/errors";
import type { RestProxyOptions } from "../options";
import { type Encode, type Part, Unreadable } from "./formats";

export const strategies = ["TOPIC_NAME", "RECORD_NAME", "TOPIC_RECORD_NAME"] as const;
const strategyNames = { TOPIC_NAME: "topic", RECORD_NAME: "record", TOPIC_RECORD_NAME: "topic-record" } as const;

/** Without id, version and schema, the subject's latest version is meant. */
export interface SchemaChoice {
  readonly topic: string;
  readonly part: Part;
  readonly type?: "AVRO" | "JSONSCHEMA" | "PROTOBUF";
  readonly id?: number;
  readonly version?: number;
  readonly schema?: string;
  readonly subject?: string;
  readonly strategy?: (typeof strategies)[number];
}

export interface Writer {
  readonly encode: Encode;
  readonly type: string;
  readonly subject?: string;
  readonly id?: number;
  readonly version?: number;
}

type Traced = Pick<Exchange, "trace">;

const REGISTRY_MS = 15_000;
const LATEST_TTL_MS = 5_000;
const OUTAGE_MS = 2_000;
const CACHE_BYTES_MAX = 16 * 1024 * 1024;

/** The schemas that one caller may use. The serializers are loaded at their first use. */
export class Schemas {
  private opened: Promise<{ serdes: typeof Serdes; registry: Serdes.RegistryClient }> | undefined;
  private outage: { choice: string; error: HttpError; untilMs: number } | undefined;

  constructor(
    private readonly access: RestProxyOptions["registry"],
    private readonly caller: Caller,
  ) {}

  /**
   * Returns the encoder for a choice of schema. An outage of the registry is remembered briefly, so that the records of a batch
   * fail together instead of timing out one after another.
   */
  async writer(choice: SchemaChoice, request: Traced): Promise<Writer> {
    const { outage } = this;
    if (outage && performance.now() < outage.untilMs && outage.choice === JSON.stringify(choice)) throw outage.error;
    try {
      return await this.lookUp(choice, request);
    } catch (error) {
      if (error instanceof HttpError && error.status === 503) {
        this.outage = { choice: JSON.stringify(choice), error, untilMs: performance.now() + OUTAGE_MS };
      }
      throw error;
    }
  }

  /** Returns a function that decodes a key or value to JSON text. */
  async reader(request: Traced): Promise<(record: IncomingRecord, part: Part) => Promise<string | Unreadable>> {
    const { serdes, registry } = await this.open();
    const traced = inTraceOf(request, serdes, registry);
    return async (record, part) => {
      const bytes = record[part]!;
      const options = {
        topic: record.topic,
        headers: record.headers,
        isKey: part === "key",
        form: "avro-json",
      } as const;
      // Plain keys are common, and an error costs more than a record.
      if (options.isKey && !serdes.namesSchema(bytes, options)) return new Unreadable("it names no schema");
      try {
        return serdes.printJson((await serdes.readRecord(traced, bytes, options)).value);
      } catch (error) {
        const known = translated(serdes, error, Code.NOT_CONVERTIBLE);
        if (known instanceof HttpError && known.code === Code.NOT_CONVERTIBLE) return new Unreadable(known.message);
        throw known;
      }
    };
  }

  async close(): Promise<void> {
    (await this.opened)?.registry.close();
  }

  private async lookUp(
    { topic, part, type, schema, strategy = "TOPIC_NAME", ...rest }: SchemaChoice,
    request: Traced,
  ): Promise<Writer> {
    const { serdes, registry } = await this.open();
    const choice = {
      schema: schema === undefined ? undefined : { schema, schemaType: type === "JSONSCHEMA" ? "JSON" : type },
      strategy: strategyNames[strategy],
      ...rest,
    };
    const writer = await serdes
      .writerFor(inTraceOf(request, serdes, registry), choice, { topic, isKey: part === "key" })
      .catch((error: unknown) => {
        throw translated(
          serdes,
          error,
          error instanceof serdes.CodecError ? Code.INVALID_SCHEMA : Code.REJECTED_BY_REGISTRY,
        );
      });
    const { id, subject, version, schemaType } = writer;
    const actual = schemaType === "JSON" ? "JSONSCHEMA" : schemaType;
    if (type !== undefined && type !== actual) {
      throw new HttpError(Code.INVALID_SCHEMA, `schema ${id} is ${actual}, not ${type}`);
    }
    // Otherwise an id would get around the subject's compatibility rules.
    if (version === undefined) {
      throw new HttpError(Code.REJECTED_BY_REGISTRY, `schema ${id} is no version of ${subject}; register it there`);
    }
    const encode: Encode = (json) => {
      try {
        return writer.encode(serdes.parseJson(json), "avro-json");
      } catch (error) {
        throw error instanceof SyntaxError ? new HttpError(400, error.message) : translated(serdes, error, 400);
      }
    };
    return { encode, type: actual, id, subject, version };
  }

  private async open(): NonNullable<Schemas["opened"]> {
    const { access, caller } = this;
    if (access === undefined) {
      const remedy = "specify the type BINARY, JSON or STRING, or start the proxy with schema.registry.url";
      throw new HttpError(Code.REJECTED_BY_REGISTRY, `this proxy has no schema registry; ${remedy}`);
    }
    // With the proxy's own credentials, the registry cannot reject the users of other tenants itself.
    if (access.auth !== undefined) await caller.requireSameTenant?.();
    return (this.opened ??= import("@moldau/serdes").then((serdes) => ({
      serdes,
      registry: serdes.createRegistryClient({
        ...access,
        auth: access.auth ?? (caller.principal === ANONYMOUS ? undefined : caller.client.sasl),
        timeoutMs: REGISTRY_MS,
        latestTtlMs: LATEST_TTL_MS,
        cacheBytesMax: CACHE_BYTES_MAX,
      }),
    })));
  }
}

function inTraceOf({ trace }: Traced, serdes: typeof Serdes, registry: Serdes.RegistryClient): Serdes.RegistryClient {
  const traceparent = trace?.span?.traceparent ?? trace?.traceparent;
  return traceparent === undefined ? registry : serdes.registryInTrace(registry, traceparent);
}

/** `code` is for failures that lie in the record or its schema. */
function translated(serdes: typeof Serdes, error: unknown, code: number): unknown {
  if (error instanceof serdes.CodecError) return new HttpError(code, error.message);
  if (!(error instanceof serdes.SchemaRegistryError)) return error;
  const message = `schema registry: ${error.message}`;
  if (error.retriable || error.status === 0) return new HttpError(503, message);
  return new HttpError(error.status === 401 || error.status === 403 ? Code.UNAUTHORIZED : code, message);
}
