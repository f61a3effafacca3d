import { SizedCache } from "@moldau/base";
import { decompress } from "@moldau/compression";
import { batchSizeAt, isControl, readBatchHeader, recordsOf } from "@moldau/record-batch";
import { CodecError, compiledBytes, type CompiledSchema, compileSchema, type SchemaId } from "@moldau/schema-codecs";
import { changeOf, type RegisteredSchema, RegisteredSchemas } from "@moldau/schemas";

const COMPILED_BYTES_MAX = 128 * 1024 * 1024;
/** One cache for all registries of the thread. */
const compiledSchemas = new SizedCache<RegisteredSchema, CompiledSchema | CodecError>(COMPILED_BYTES_MAX);
const utf8 = new TextDecoder();

/** The registry's state, replayed from its topic. */
export class KnownSchemas {
  readonly #registered = new RegisteredSchemas();

  /** Applies batches of the registry's topic. Returns the offset after the last complete batch. */
  learn(bytes: Uint8Array, fromOffset: number): number {
    let nextOffset = fromOffset;
    for (let at = 0; at + (batchSizeAt(bytes, at) ?? Infinity) <= bytes.length;) {
      const header = readBatchHeader(bytes, at);
      for (const { offset, key, value } of isControl(header.attributes) ? [] : recordsOf(bytes, at, { decompress })) {
        if (key === null || offset < fromOffset) continue;
        const change = changeOf({ key: utf8.decode(key), value: value && utf8.decode(value) });
        if (change) this.#registered.apply(change);
      }
      nextOffset = header.baseOffset + header.lastOffsetDelta + 1;
      at += header.sizeBytes;
    }
    return nextOffset;
  }

  /** Resolves a subject that is an alias of another. */
  targetOf(subject: string): string {
    return this.#registered.settings.targetOf(subject);
  }

  /** A subject whose versions are all deleted counts too. */
  hasSubject(subject: string): boolean {
    return this.#registered.has(subject, { deleted: true });
  }

  /** The versions that have this schema id, in all subjects, including deleted versions. */
  versionsWith({ id, guid }: SchemaId, context: string): readonly RegisteredSchema[] {
    return guid === undefined ? this.#registered.holdersOf(id, context) : this.#registered.withGuid(guid);
  }

  /** @throws CodecError, or RegistryError for a missing reference */
  compiled(version: RegisteredSchema): CompiledSchema {
    let found = compiledSchemas.get(version);
    if (found === undefined) {
      const { schemaType, schema, references, subject } = version;
      const source = { schemaType, schema, references: this.#registered.resolve(references, subject) };
      try {
        found = compileSchema(source);
      } catch (error) {
        found = error as CodecError;
      }
      compiledSchemas.set(version, found, compiledBytes(source));
    }
    if (found instanceof CodecError) throw found;
    return found;
  }
}
