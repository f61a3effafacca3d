// The form of a schema serde that `moldau/streams` uses: it loads its schemas first, and then needs no promise for each record.
import type { Serde } from "@moldau/client";
import {
  type Codec,
  CodecError,
  type CompiledSchema,
  type Form,
  type MessageIndexes,
  readFrame,
  schemaHeaderName,
  type SchemaId,
  subjectName,
} from "@moldau/schema-codecs";
import type { SchemaVersion } from "./api";
import { compile, type Compiled, compiledById } from "./compiled";
import type { InputWriters } from "./input-writers";
import type { KnownSchemas } from "./known-schemas";
import type { RegistryClient } from "./registry-client";
import type { SchemaRegistryError } from "./registry-error";
import { type Chosen, type SchemaChoice, versionOf, type Writer, writerFor, writerOf } from "./writer";

/** How a topology uses a serde. */
export interface PrepareContext {
  readonly topic: string;
  readonly isKey: boolean;
  /** A store reads and writes, and cannot wait for either. */
  readonly use: "source" | "sink" | "store";
  /** The first input topic that the topology reads with this serde. */
  readonly sourceTopic?: string | undefined;
}

export interface PreparedOptions {
  readonly choice: SchemaChoice;
  readonly form: Form | undefined;
  readonly messageIndexes: MessageIndexes | undefined;
  readonly reader: Codec | undefined;
  /** `schemas` and `inputWriters` are shared by all uses of the serde. */
  readonly schemas: KnownSchemas;
  readonly inputWriters: InputWriters;
}

function hasStatus(error: unknown, ...statuses: number[]): boolean {
  return statuses.includes((error as SchemaRegistryError).status);
}

/** A serde without a schema of its own finds no subject for an internal topic, and then uses that of its input topic. */
function findWriter(registry: RegistryClient, choice: SchemaChoice, context: PrepareContext): Promise<Writer> {
  const { isKey, sourceTopic } = context;
  return writerFor(registry, choice, context).catch((error: unknown) => {
    if (sourceTopic === undefined || !hasStatus(error, 404)) throw error;
    return writerFor(registry, choice, { topic: sourceTopic, isKey });
  });
}

async function schemasOf(registry: RegistryClient, subject: string): Promise<Compiled<SchemaVersion>[]> {
  const versions = await registry.versions(subject).catch((error: unknown) => {
    if (hasStatus(error, 403, 404)) return [];
    throw error;
  });
  const schemas: Compiled<SchemaVersion>[] = [];
  for (const version of versions)
    schemas.push(await compile(registry, await registry.version(subject, version), subject));
  return schemas;
}

/**
 * Loads the schemas for one use of a serde in a topology. The result's `load` fetches the schema that some bytes name, and
 * returns undefined if there is nothing to fetch.
 */
export async function preparedSerde<T>(
  registry: RegistryClient,
  options: PreparedOptions,
  context: PrepareContext,
): Promise<Serde<T> & { load(bytes: Uint8Array): Promise<unknown> | undefined }> {
  const { choice, form, reader, schemas, inputWriters } = options;
  const { topic, isKey, use, sourceTopic } = context;
  const subjectOf = (name: string) => choice.subject ?? subjectName("topic", { topic: name, isKey }, undefined);
  const headerName = schemaHeaderName(isKey);
  let writer = use === "source" ? undefined : await findWriter(registry, choice, context);
  let refreshAtMs = performance.now() + registry.latestTtlMs;
  // A serde that names no schema or version of its own can write a value with a schema of the input records.
  const followsInput = choice.schema === undefined && versionOf(choice) === "latest";
  // The schema of an output topic that has a subject of its own is a contract with its consumers.
  const writesAsInput = followsInput && (use === "store" || writer?.subject !== subjectOf(topic));
  const addWriter = (name: number | string, schema: Chosen["schema"], compiled: CompiledSchema): void => {
    if (followsInput) unlessInvalid(() => inputWriters.add(name, writerOf({ schema, compiled }, choice, context)));
  };
  if (use !== "sink") {
    const subjects = new Set([subjectOf(topic), subjectOf(sourceTopic ?? topic), writer?.subject ?? subjectOf(topic)]);
    for (const subject of subjects) {
      for (const { schema, compiled } of await schemasOf(registry, subject)) {
        schemas.initial.set(schema.id, compiled);
        addWriter(schema.id, schema, compiled);
      }
    }
  }
  if (use === "store" && !schemas.initial.has(writer!.id)) {
    schemas.initial.set(writer!.id, (await compiledById(registry, { id: writer!.id }, writer!.subject)).compiled);
  }
  const learn = (schemaId: SchemaId) => {
    const subject = subjectOf(topic);
    return schemas.learn(schemaId, subject, async ({ schema, compiled }) => {
      if (!followsInput) return;
      // A store keeps no headers, so it needs the id of a schema that a header names by its GUID.
      const id = schemaId.id ?? (await registry.lookUp(subject, schema).catch(() => undefined))?.id;
      if (id === undefined) return;
      if (schemaId.id === undefined) await schemas.learn({ id }, subject, () => Promise.resolve());
      addWriter(schemaId.guid ?? id, { ...schema, id, subject }, compiled);
    });
  };

  return {
    serialize(value, { headers }) {
      if (headers?.length) headers.splice(0, headers.length, ...headers.filter(({ name }) => name !== headerName));
      if (value === null) return null;
      if (!writer) return findWriter(registry, choice, context).then((found) => found.encode(value, form));
      // A sink follows the subject's latest version. If the registry is unreachable, it keeps the version that it has.
      if (use === "sink" && performance.now() >= refreshAtMs) {
        refreshAtMs = performance.now() + registry.latestTtlMs;
        findWriter(registry, choice, context).then(
          (latest) => (writer = latest),
          () => {},
        );
      }
      return writesAsInput ? inputWriters.encode(writer, value, form) : writer.encode(value, form);
    },
    deserialize(bytes, { headers }) {
      if (bytes === null) return null as T;
      const { schemaId, open } = readFrame(bytes, { isKey, headers });
      const id = schemaId.guid ?? schemaId.id;
      const decode = (compiled: CompiledSchema | Error) => {
        if (compiled instanceof Error) throw compiled;
        const { codec, payload } = open(compiled, options);
        const value = codec.decode(payload, form, reader) as T;
        // Equal keys must have equal bytes, whichever schema they arrived with.
        if (followsInput && !isKey && !schemas.initial.has(id)) inputWriters.noteOrigin(value, id);
        return value;
      };
      const known = schemas.find(schemaId);
      // A source can wait, so it requests a missing schema again.
      const isFinal = known !== undefined && !(known instanceof Error && headers !== undefined);
      return isFinal ? decode(known) : learn(schemaId).then(decode);
    },
    load(bytes) {
      const schemaId = unlessInvalid(() => readFrame(bytes, { isKey }).schemaId);
      return schemaId && !schemas.find(schemaId) ? learn(schemaId) : undefined;
    },
  };
}

/** Runs work in advance. The same error is reported when a record needs the result. */
function unlessInvalid<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
