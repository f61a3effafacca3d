import { compiledBytes, type CompiledSchema, compileSchema, type SchemaId } from "@moldau/schema-codecs";
import type { Schema } from "./api";
import type { RegistryClient } from "./registry-client";
import type { SchemaRegistryError } from "./registry-error";

export interface Compiled<S extends Schema = Schema> {
  readonly schema: S;
  readonly compiled: CompiledSchema;
  readonly sizeBytes: number;
}

export async function compile<S extends Schema>(
  registry: RegistryClient,
  schema: S,
  subject?: string,
): Promise<Compiled<S>> {
  const source = await registry.withReferences(schema, subject);
  return { schema, compiled: compileSchema(source), sizeBytes: compiledBytes(source) };
}

export function sizeOf({ sizeBytes }: { sizeBytes: number }): number {
  return sizeBytes;
}

export function compiledById(
  registry: RegistryClient,
  schemaId: SchemaId,
  subject: string | undefined,
): Promise<Compiled> {
  return registry.cached<Compiled>(`id ${schemaId.guid ?? schemaId.id} ${subject}`, {
    async ask() {
      const schema = await registry.schema(schemaId, subject).catch((error: unknown) => {
        // The subject may be wrong if the writer used another subject name strategy, so the lookup is repeated without it. A
        // subject that names a context is always kept.
        const isGuess = schemaId.guid === undefined && subject?.startsWith(":.") === false;
        if (isGuess && [403, 404].includes((error as SchemaRegistryError).status)) return registry.schema(schemaId);
        throw error;
      });
      return compile(registry, schema, schema.subject ?? subject);
    },
    sizeOf,
  });
}
