import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { isUsedByService } from "@moldau/extensions";
import { type RoleContext, TenantMeter } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import type { BatchHeader } from "@moldau/record-batch";
import { type Amounts, tenantOwning } from "@moldau/tenants";
import { StorageError } from "@moldau/segment-store";
import type { HostedPartition } from "./partitions/hosted-partition";
import type { Partitions } from "./partitions/partitions";

export const DELETED_SEGMENTS_CHECK_MS = 1_000;
/** What the topics of a tenant's services may use beyond its limit: a schema registry writes before it serves consumers. */
const SERVICE_RESERVE = { share: 0.1, bytesMin: 1024 * 1024 };

/** Returns the bytes of each tenant's replicas on this broker. */
export function storedBytesOf(partitions: Partitions, image: MetadataImage): Amounts {
  const bytes = new Map<string, number>();
  for (const { topic, log } of partitions.all()) {
    const name = tenantOwning(image, topic)?.name;
    if (name !== undefined) bytes.set(name, (bytes.get(name) ?? 0) + log.sizeBytes);
  }
  return bytes;
}

/**
 * The tenants' limits on stored bytes. Replicated and mirrored batches, transaction markers and the dead letters of queues count
 * toward the limit, but are never rejected.
 */
export class TenantStorage {
  readonly #meter: TenantMeter;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly partitions: Partitions,
  ) {
    this.#meter = new TenantMeter(context, "storedBytes", (image) => storedBytesOf(partitions, image));
  }

  /** Charges a producer's batch to its tenant, once for each replica. Returns an error if the tenant is at its limit. */
  admit(hosted: HostedPartition, header: BatchHeader): { error: KafkaErrorCode; message: string } | undefined {
    if (!this.#meter.isLimited || this.#isWithinReserve(hosted.topic)) return undefined;
    // The producer of a batch that is already in the log must get its offset.
    if (header.producerId >= 0 && hosted.replica.producers.check(header).kind === "duplicate") return undefined;
    const replicas = this.context.observer.image.partition(hosted.topicId, hosted.partition)?.replicas.length ?? 1;
    const message = this.#meter.take(hosted.topic, header.sizeBytes * replicas);
    return message === undefined ? undefined : { error: KafkaError.POLICY_VIOLATION, message };
  }

  get isAnyAtLimit(): boolean {
    return this.#meter.isAnyAtLimit;
  }

  /**
   * Retention keeps the active segment even if DeleteRecords has deleted all its records. A tenant at its limit cannot fill
   * that segment, so it would never get the space back.
   */
  closeDeletedSegments(): void {
    if (!this.isAnyAtLimit) return;
    for (const hosted of this.partitions.all()) {
      const { log, topic } = hosted;
      if (hosted.isBusy || log.logStartOffset < log.logEndOffset || !tenantOwning(this.context.observer.image, topic))
        continue;
      try {
        log.roll();
      } catch (error) {
        // The store reports a failed directory.
        if (!(error instanceof StorageError)) throw error;
      }
    }
  }

  stop(): void {
    this.#meter.stop();
  }

  /** Whether this is an internal topic of one of the tenant's services, and the tenant has not used up `SERVICE_RESERVE`. */
  #isWithinReserve(topic: string): boolean {
    const tenant = tenantOwning(this.context.observer.image, topic);
    const limit = tenant?.limits.storedBytes;
    if (tenant === undefined || limit === undefined) return false;
    if (topic[tenant.prefix.length] !== "_" || !isUsedByService(topic.slice(tenant.prefix.length))) return false;
    return this.#meter.usedBy(tenant.name) < limit + Math.max(limit * SERVICE_RESERVE.share, SERVICE_RESERVE.bytesMin);
  }
}
