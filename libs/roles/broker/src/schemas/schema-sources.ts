import type { RoleContext } from "@moldau/host";
import { type BatchToCheck, type Findings, ValidatorThread } from "@moldau/schema-validation";
import { type SchemaSource, schemaSourcesOf, tenantOwning } from "@moldau/tenants";
import { FollowedSchemas } from "./followed-schemas";

/**
 * A slow batch delays all registries of its thread, so each registry gets its own thread. To bound memory, registries share
 * threads beyond this number.
 */
const THREADS_MAX = 8;

type Batch = Omit<BatchToCheck, "schemaTopic">;

/**
 * Validates batches against the right schema registry. The cluster and each tenant have their own, and a source is the topic
 * in which one of them stores its schemas. A source is read from the first batch that needs it.
 */
export class SchemaSources {
  /** The followed schemas, by the topic of the schemas. */
  readonly #followed = new Map<string, FollowedSchemas>();
  readonly #clusterSchemaTopic: string;
  #isStopped = false;

  constructor(private readonly context: RoleContext<"broker">) {
    this.#clusterSchemaTopic = context.config.string("moldau.schema.topic");
  }

  /**
   * Checks the batch with the first of its topic's sources that has the subject. Returns undefined if all records are valid,
   * and rejects if that cannot be determined now.
   */
  async check(batch: Batch): Promise<Findings | undefined> {
    const { image } = this.context.observer;
    const sources = schemaSourcesOf(image, { topic: batch.topic, clusterSchemaTopic: this.#clusterSchemaTopic });
    const existing = sources.filter(({ schemaTopic }) => image.topicsByName.has(schemaTopic));
    const results = new Map<SchemaSource, Findings>();
    for (const source of existing) {
      const findings = await this.#checkWith(source, batch);
      if (!findings?.missesSubject) return findings;
      results.set(source, findings);
    }
    const preferred = sources[0]!;
    // Without schemas, only a record that names none is known to be invalid. For the others, the check rejects.
    return results.get(preferred) ?? this.#checkWith(preferred, batch);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all([...this.#loads().keys()].map((thread) => thread.end("the broker is stopping")));
  }

  #checkWith({ schemaTopic, topicName }: SchemaSource, batch: Batch): Promise<Findings | undefined> {
    if (this.#isStopped) throw new Error("the broker is stopping");
    let followed = this.#followed.get(schemaTopic);
    if (followed === undefined || followed.thread.hasEnded) {
      this.#dropUnused();
      followed = new FollowedSchemas(this.context, schemaTopic, this.#nextThread());
      this.#followed.set(schemaTopic, followed);
    }
    return followed.check(Object.assign({}, batch, { schemaTopic, topic: topicName }));
  }

  #nextThread(): ValidatorThread {
    const loads = this.#loads();
    if (loads.size >= THREADS_MAX) return [...loads].sort(([, a], [, b]) => a - b)[0]![0];
    return new ValidatorThread(this.context.config.number("moldau.schema.validation.timeout.ms"));
  }

  /** Frees the schemas of ended threads and of deleted tenants. */
  #dropUnused(): void {
    for (const [schemaTopic, { thread }] of this.#followed) {
      if (!thread.hasEnded && this.#isInUse(schemaTopic)) continue;
      this.#followed.delete(schemaTopic);
      if (this.#loads().has(thread)) thread.forget(schemaTopic).catch(() => undefined);
      else void thread.end("its tenant was deleted");
    }
  }

  #isInUse(schemaTopic: string): boolean {
    const { image } = this.context.observer;
    return schemaTopic === this.#clusterSchemaTopic || tenantOwning(image, schemaTopic) !== undefined;
  }

  /** The number of registries in each thread. */
  #loads(): Map<ValidatorThread, number> {
    const loads = new Map<ValidatorThread, number>();
    for (const { thread } of this.#followed.values()) loads.set(thread, (loads.get(thread) ?? 0) + 1);
    return loads;
  }
}
