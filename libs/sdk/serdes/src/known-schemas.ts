import { SizedCache } from "@moldau/base";
import { CodecError, type CompiledSchema, type SchemaId } from "@moldau/schema-codecs";
import { type Compiled, compiledById } from "./compiled";
import type { RegistryClient } from "./registry-client";
import type { SchemaRegistryError } from "./registry-error";

/** Producers choose the ids, so the schemas that records name after the start need a limit. */
const LEARNED_BYTES_MAX = 64 * 1024 * 1024;
const FAILURE_BYTES = 2048;
const FAILURE_TTL_MS = 60_000;

type Learned = { readonly compiled: CompiledSchema } | { readonly error: Error; readonly untilMs: number };

/** The schemas that all uses of one serde in a topology can read without waiting. What a source learns, a store then knows. */
export class KnownSchemas {
  /** The versions that the subjects had at the start. */
  readonly initial: Map<number | string | undefined, CompiledSchema> = new Map();
  private readonly learned = new SizedCache<number | string, Learned>(LEARNED_BYTES_MAX);

  constructor(private readonly registry: RegistryClient) {}

  /** Returns undefined if `learn` must be called first. An error stands for a schema that does not exist or is invalid. */
  find({ id, guid }: SchemaId): CompiledSchema | Error | undefined {
    const initial = this.initial.get(guid ?? id);
    const learned = initial ? undefined : this.learned.get(guid ?? id);
    if (learned === undefined) return initial;
    if ("compiled" in learned) return learned.compiled;
    return performance.now() < learned.untilMs ? learned.error : undefined;
  }

  /** Rejects if the registry is unavailable. The schema is not used before `onFound` has finished. */
  async learn(
    schemaId: SchemaId,
    subject: string,
    onFound: (found: Compiled) => Promise<void>,
  ): Promise<CompiledSchema | Error> {
    const key = schemaId.guid ?? schemaId.id;
    try {
      const found = await compiledById(this.registry, schemaId, subject);
      const { compiled, sizeBytes } = found;
      await onFound(found);
      this.learned.set(key, { compiled }, sizeBytes);
      return compiled;
    } catch (thrown) {
      const error = thrown as SchemaRegistryError;
      if (!(thrown instanceof CodecError) && error.status !== 404) throw error;
      this.learned.set(key, { error, untilMs: performance.now() + FAILURE_TTL_MS }, FAILURE_BYTES);
      return error;
    }
  }
}
