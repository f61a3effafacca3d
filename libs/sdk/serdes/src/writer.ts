import { createHash } from "node:crypto";
import { fieldsOf } from "@moldau/base";
import type { Header, SerdeContext } from "@moldau/client";
import {
  CodecError,
  type Form,
  schemaHeaderName,
  subjectName,
  type SubjectStrategy,
  writeSchemaId,
} from "@moldau/schema-codecs";
import type { Schema, SchemaVersion } from "./api";
import { checkOptions } from "./check-options";
import { compile, type Compiled, compiledById, sizeOf } from "./compiled";
import type { RegistryClient } from "./registry-client";
import type { SchemaRegistryError } from "./registry-error";

/** Which schema to write with: `id`, else `version`, else `schema`, else the subject's latest version. */
export interface SchemaChoice {
  readonly schema?: Schema;
  readonly id?: number;
  readonly version?: number | "latest";
  /** Overrides the subject that `strategy` gives. */
  readonly subject?: string;
  /** `topic` by default. */
  readonly strategy?: SubjectStrategy;
  /** The name of a Protobuf message; the schema's first by default. */
  readonly message?: string;
  /** False: `schema` must have been registered before (`auto.register.schemas`). */
  readonly register?: boolean;
  readonly normalize?: boolean;
}

export const CHOICE_OPTIONS: Record<keyof SchemaChoice, 1> = {
  schema: 1,
  id: 1,
  version: 1,
  subject: 1,
  strategy: 1,
  message: 1,
  register: 1,
  normalize: 1,
};

/** Writes values of one registered schema. Its methods throw `CodecError`. */
export interface Writer {
  readonly id: number;
  readonly subject: string;
  /** Undefined if the schema was chosen by an id that the subject does not have. */
  readonly version: number | undefined;
  readonly schemaType: string;
  /** The payload after the schema's id. */
  encode(value: unknown, form?: Form): Uint8Array;
  /** The bare payload, and a header with the schema's GUID. */
  encodeWithHeader(value: unknown, form?: Form): { payload: Uint8Array; header: Header };
}

export type Chosen = Compiled<Omit<SchemaVersion, "version"> & { version?: number }>;

const digests = new WeakMap<SchemaChoice, string>();

/** `JSON.stringify` alone sees no getters and no inherited fields, so different choices would share a writer. */
function digestOf(choice: SchemaChoice): string {
  const text = JSON.stringify(choice, (_name, value: unknown) =>
    Object.prototype.toString.call(value) === "[object Object]" ? fieldsOf(value as object) : value,
  );
  return createHash("sha256").update(text).digest("base64");
}

/** Returns the writer for a choice of schema. The result is cached, so this can be called for each record. */
export function writerFor(registry: RegistryClient, choice: SchemaChoice, context: SerdeContext): Promise<Writer> {
  if (!digests.has(choice)) {
    checkOptions("writerFor", choice, CHOICE_OPTIONS);
    digests.set(choice, digestOf(choice));
  }
  const version = versionOf(choice);
  return registry.cached<Writer & { sizeBytes: number }>(
    `writer ${digests.get(choice)} ${context.isKey} ${context.topic}`,
    {
      async ask() {
        const chosen = await choose(registry, choice, context);
        return { sizeBytes: chosen.sizeBytes, ...writerOf(chosen, choice, context) };
      },
      sizeOf,
      ttlMs: version === "latest" || version === -1 ? registry.latestTtlMs : undefined,
    },
  );
}

/** Returns the subject's version that a choice asks for, or undefined if its `id` or its `schema` decides. */
export function versionOf({ id, version, schema }: SchemaChoice): SchemaChoice["version"] {
  return id === undefined ? (version ?? (schema ? undefined : "latest")) : undefined;
}

/** Fetches or registers the chosen schema, and compiles it. */
async function choose(registry: RegistryClient, choice: SchemaChoice, context: SerdeContext): Promise<Chosen> {
  const { schema, id, strategy = "topic", message, normalize } = choice;
  const subjectFor = (known?: Compiled) =>
    choice.subject ?? subjectName(strategy, context, known ? known.compiled.codec(message).name : message);
  if (id !== undefined) {
    const found = await compiledById(registry, { id }, strategy === "topic" ? subjectFor() : choice.subject);
    const subject = subjectFor(found);
    const listed = await registry.lookUp(subject, found.schema).catch((error: unknown) => {
      if ((error as SchemaRegistryError).status !== 404) throw error;
    });
    return { ...found, schema: { ...found.schema, id, subject, version: listed?.version } };
  }
  const own = schema && (await compile(registry, schema, choice.subject));
  const subject = subjectFor(own);
  const version = versionOf(choice);
  if (!own || version !== undefined) return compile(registry, await registry.version(subject, version), subject);
  const method = choice.register === false ? "lookUp" : "register";
  const registered = await registry[method](subject, own.schema, { normalize });
  // Readers count messages in the registry's text. Normalization removes the entry messages of maps from it, which shifts the others.
  const isRewritten = own.compiled.hasMessages && registered.schema !== own.schema.schema;
  return isRewritten ? compile(registry, registered, subject) : { ...own, schema: registered };
}

export function writerOf(
  { schema, compiled }: Omit<Chosen, "sizeBytes">,
  { message }: SchemaChoice,
  { isKey }: SerdeContext,
): Writer {
  const { id, guid, subject, version, schemaType = "AVRO" } = schema;
  rejectEncryption(schema);
  const codec = compiled.codec(message);
  const prefix = writeSchemaId({ id }, codec);
  const header = { name: schemaHeaderName(isKey), value: guid === undefined ? prefix : writeSchemaId({ guid }, codec) };
  return {
    id,
    subject,
    version,
    schemaType,
    encode: (value, form) => Buffer.concat([prefix, codec.encode(value, form)]),
    encodeWithHeader: (value, form) => ({ payload: codec.encode(value, form), header }),
  };
}

/**
 * Throws if the schema has an encryption rule. This serializer runs no rules, and skipping that one would write secrets in the
 * clear.
 */
function rejectEncryption({ ruleSet }: Schema): void {
  const rules = Object.values(ruleSet ?? {}).flat() as ({ name?: string; type?: string; disabled?: boolean } | null)[];
  const rule = rules.find((each) => each?.type?.startsWith("ENCRYPT") && !each.disabled);
  if (rule)
    throw new CodecError("schema", `the schema's rule ${rule.name} encrypts data, which this serializer cannot do`);
}
