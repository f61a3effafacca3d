// The form of a schema serde that `moldau/streams` uses: it loads its schemas first, and then needs no promise for each record.
import type { Serde } from "@moldau/client";
import {
  type Codec,
  type CompiledSchema,
  type Form,
  type MessageIndexes,
  readFrame,
  schemaHeaderName,
  subjectName,
  withConversions,
} from "@moldau/schema-codecs";
import { compile, compiledById } from "./compiled";
import type { RegistryClient } from "./registry-client";
import type { SchemaRegistryError } from "./registry-error";
import { type SchemaChoice, type Writer, writerFor } from "./writer";

/** How a topology uses a serde. */
export interface PrepareContext {
  readonly topic: string;
  readonly isKey: boolean;
  /** A store reads and writes, and cannot wait for either. */
  readonly use: "source" | "sink" | "store";
  /** The first input topic that the topology reads with this serde. */
  readonly sourceTopic?: string | undefined;
}

/** Schemas that records name after the start are kept up to this size. Records of further ones are read asynchronously. */
const LEARNED_BYTES_MAX = 16 * 1024 * 1024;

function hasStatus(error: unknown, ...statuses: number[]): boolean {
  return statuses.includes((error as SchemaRegistryError).status);
}

/** A serde without a schema of its own finds no subject for an internal topic, and then uses that of its input topic. */
function writerOf(registry: RegistryClient, choice: SchemaChoice, context: PrepareContext): Promise<Writer> {
  const { isKey, sourceTopic } = context;
  return writerFor(registry, choice, context).catch((error: unknown) => {
    if (sourceTopic === undefined || !hasStatus(error, 404)) throw error;
    return writerFor(registry, choice, { topic: sourceTopic, isKey });
  });
}

async function schemasOf(registry: RegistryClient, subject: string): Promise<[id: number, CompiledSchema][]> {
  const versions = await registry.versions(subject).catch((error: unknown) => {
    if (hasStatus(error, 403, 404)) return [];
    throw error;
  });
  const schemas: [number, CompiledSchema][] = [];
  for (const version of versions) {
    const { schema, compiled } = await compile(registry, await registry.version(subject, version), subject);
    schemas.push([schema.id, compiled]);
  }
  return schemas;
}

export async function preparedSerde<T>(
  registry: RegistryClient,
  options: {
    readonly choice: SchemaChoice;
    readonly form: Form | undefined;
    readonly messageIndexes: MessageIndexes | undefined;
    readonly reader: Codec | undefined;
  },
  context: PrepareContext,
): Promise<Serde<T>> {
  const { choice, form, reader } = options;
  const { topic, isKey, use, sourceTopic } = context;
  const subjectOf = (name: string) => choice.subject ?? subjectName("topic", { topic: name, isKey }, undefined);
  const headerName = schemaHeaderName(isKey);
  let writer = use === "source" ? undefined : await writerOf(registry, choice, context);
  let refreshAtMs = performance.now() + registry.latestTtlMs;
  const schemas = new Map<number | string | undefined, CompiledSchema>();
  let learnedBytes = 0;
  if (use !== "sink") {
    const subjects = new Set([subjectOf(topic), subjectOf(sourceTopic ?? topic), writer?.subject ?? subjectOf(topic)]);
    for (const subject of subjects)
      for (const [id, compiled] of await schemasOf(registry, subject)) schemas.set(id, compiled);
  }
  if (use === "store" && !schemas.has(writer!.id)) {
    schemas.set(writer!.id, (await compiledById(registry, { id: writer!.id }, writer!.subject)).compiled);
  }

  return {
    serialize(value, { headers }) {
      if (headers?.length) headers.splice(0, headers.length, ...headers.filter(({ name }) => name !== headerName));
      if (value === null) return null;
      if (!writer) return writerOf(registry, choice, context).then((found) => found.encode(value, form));
      // A sink follows the subject's latest version. If the registry is unreachable, it keeps the version that it has.
      if (use === "sink" && performance.now() >= refreshAtMs) {
        refreshAtMs = performance.now() + registry.latestTtlMs;
        writerOf(registry, choice, context).then(
          (latest) => (writer = latest),
          () => {},
        );
      }
      return writer.encode(value, form);
    },
    deserialize(bytes, { headers }) {
      if (bytes === null) return null as T;
      const { schemaId, open } = readFrame(bytes, { isKey, headers });
      const decode = (compiled: CompiledSchema) => {
        const { codec, payload } = open(compiled, options);
        return withConversions(!choice.exact, () => codec.decode(payload, form, reader)) as T;
      };
      const id = schemaId.guid ?? schemaId.id;
      const known = schemas.get(id);
      if (known) return decode(known);
      return compiledById(registry, schemaId, subjectOf(topic)).then(({ compiled, sizeBytes }) => {
        if (!schemas.has(id) && (learnedBytes += sizeBytes) <= LEARNED_BYTES_MAX) schemas.set(id, compiled);
        return decode(compiled);
      });
    },
  };
}
