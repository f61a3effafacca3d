// Decides whether a new group, transactional id or committed offset may be created. Existing ones are always served.
import { KafkaError } from "@moldau/base";
import type { HealthFinding } from "@moldau/extensions";
import { type RoleContext, TenantMeter } from "@moldau/host";
import { hasRole, isActive } from "@moldau/metadata";
import { finding } from "@moldau/problems";
import { rateLimited } from "@moldau/telemetry";
import { tenantOwning, tenantsOf } from "@moldau/tenants";
import type { Refusal } from "../shards/owned-shard";
import { HeapEstimate } from "./heap-estimate";
import type { Heap } from "./heap-watch";
import { IdCounts, type OwnedIds } from "./id-counts";
import { OffsetCounts, type OwnedOffsets } from "./offset-counts";

export type IdKind = "groups" | "transactionalIds";

const HEAP_KEY = "moldau.coordinator.heap.percent.max";
/**
 * An owner is a tenant, or all users outside the tenants together. The largest owner is rejected from this share of the maximum,
 * which leaves the rest to the other tenants.
 */
const LARGEST_OWNER_SHARE = 0.8;
/** Offsets that are past their retention give way from this share of the maximum, well before anything is rejected. */
const CROWDED_SHARE = 0.6;
/** The same for a tenant's limit on its groups. */
const CROWDED_TENANT_SHARE = 0.8;
/** This many offsets need about as much memory as an ordinary group. */
const OFFSETS_PER_OBJECT = 30;
const REJECTION_KEPT_MS = 60_000;
const KINDS: readonly IdKind[] = ["groups", "transactionalIds"];

/**
 * Applies two limits: the coordinator's memory, and each tenant's number of groups and transactional ids. Above the heap's
 * maximum, every new object is rejected. Shortly before it, only those of the owner that has most are.
 */
export class Admission {
  readonly #counts: Record<IdKind, IdCounts>;
  readonly #meters: Record<IdKind, TenantMeter>;
  readonly #heap: HeapEstimate;
  readonly #offsets: OffsetCounts;
  readonly #heapByOffsets: HeapEstimate;
  #lackedMemoryMs = -Infinity;
  /** The share of the maximum that leaves room for a failover, and the nodes for which it was computed. */
  #failover: { brokers: object; share: number } | undefined;

  constructor(
    private readonly context: RoleContext<"coordinator">,
    ids: Record<IdKind, OwnedIds> & { offsets: OwnedOffsets },
    heap: Heap,
  ) {
    const counts = (kind: IdKind) => new IdCounts(ids[kind], () => context.clock.monotonicMs());
    const meter = (kind: IdKind) => new TenantMeter(context, kind, (image) => this.#counts[kind].byTenant(image));
    this.#counts = { groups: counts("groups"), transactionalIds: counts("transactionalIds") };
    this.#meters = { groups: meter("groups"), transactionalIds: meter("transactionalIds") };
    this.#heap = new HeapEstimate(heap, () => this.#total());
    const { observer, clock } = context;
    this.#offsets = new OffsetCounts(ids.offsets, {
      image: () => observer.image,
      monotonicMs: () => clock.monotonicMs(),
    });
    this.#heapByOffsets = new HeapEstimate(heap, () => this.#offsets.total / OFFSETS_PER_OBJECT);
    context.facts?.provide(() => ({ findings: this.#findings() }));
  }

  /** `ignoresTenantLimit` is for a mirror's copies, which their source has admitted. */
  admit(kind: IdKind, id: string, { ignoresTenantLimit = false } = {}): Refusal | undefined {
    const lackOfMemory = this.#memoryProblem(id, this.#heap, () => this.#hasLargestOwner(id));
    const message = lackOfMemory ?? (ignoresTenantLimit ? undefined : this.#meters[kind].take(id, 1));
    return message === undefined ? undefined : { refused: KafkaError.POLICY_VIOLATION, message };
  }

  /** `count` is the number of partitions for which the group has no offset yet. */
  admitOffsets(groupId: string, count: number): Refusal | undefined {
    const message = this.#memoryProblem(groupId, this.#heapByOffsets, () => this.#offsets.hasLargestOwner(groupId));
    if (message !== undefined) return { refused: KafkaError.POLICY_VIOLATION, message };
    this.#offsets.add(groupId, count);
    return undefined;
  }

  /** Whether new groups will soon be rejected, for lack of memory or by the limit of this group's tenant. */
  isCrowded(groupId: string): boolean {
    const tenant = tenantOwning(this.context.observer.image, groupId);
    const groupsMax = tenant?.limits.groups ?? Infinity;
    if (tenant && this.#meters.groups.usedBy(tenant.name) >= groupsMax * CROWDED_TENANT_SHARE) return true;
    return this.#heapPercent >= this.#percentMax * CROWDED_SHARE;
  }

  stop(): void {
    for (const kind of KINDS) this.#meters[kind].stop();
    this.#heap.stop();
    this.#heapByOffsets.stop();
  }

  get #heapPercent(): number {
    return Math.max(this.#heap.percent, this.#heapByOffsets.percent);
  }

  /**
   * The configured maximum must hold after a coordinator has failed and the others have loaded its shards. While one is already
   * down, the others have those shards, and may use the room that they have kept for them.
   */
  get #percentMax(): number {
    const { config, observer } = this.context;
    const { brokers } = observer.image;
    if (this.#failover?.brokers !== brokers) {
      const all = [...brokers.values()].filter((node) => hasRole(node, "coordinator"));
      const share = all.length < 2 ? 1 : Math.min(1, (all.length - 1) / all.filter(isActive).length);
      this.#failover = { brokers, share };
    }
    return config.number(HEAP_KEY) * this.#failover.share;
  }

  #total(): number {
    return this.#counts.groups.ids.count() + this.#counts.transactionalIds.ids.count();
  }

  #memoryProblem(id: string, { percent }: HeapEstimate, hasLargestOwner: () => boolean): string | undefined {
    const { clock, observer, telemetry } = this.context;
    const max = this.#percentMax;
    if (percent < max * LARGEST_OWNER_SHARE) return undefined;
    if (percent < max && (tenantsOf(observer.image).size === 0 || !hasLargestOwner())) return undefined;
    this.#lackedMemoryMs = clock.monotonicMs();
    const message = `The coordinator has no memory for further groups, offsets and transactional ids (${HEAP_KEY}). Delete unused groups, or have the cluster's administrator add coordinators.`;
    rateLimited(telemetry.log).warn({ id, heapPercent: Math.round(percent) }, message);
    return message;
  }

  /**
   * Whether this id belongs to the owner with the most groups and transactional ids. The users outside the tenants count as
   * one owner.
   */
  #hasLargestOwner(id: string): boolean {
    const { image } = this.context.observer;
    const { groups, transactionalIds } = this.#counts;
    const countOf = (tenant: string) => (groups.recent.get(tenant) ?? 0) + (transactionalIds.recent.get(tenant) ?? 0);
    const counts = [...new Set([...groups.recent.keys(), ...transactionalIds.recent.keys()])].map(countOf);
    const outside = groups.recentOutside + transactionalIds.recentOutside;
    const owner = tenantOwning(image, id)?.name;
    return (owner === undefined ? outside : countOf(owner)) >= Math.max(outside, ...counts);
  }

  #findings(): HealthFinding[] {
    const { clock, nodeId } = this.context;
    const isRecent = clock.monotonicMs() - this.#lackedMemoryMs < REJECTION_KEPT_MS;
    if (!isRecent) return [];
    if (this.#heapPercent < this.#percentMax * LARGEST_OWNER_SHARE) return [];
    return [finding("coordinator-memory-full", { subject: String(nodeId), nodeId, count: this.#total() })];
  }
}
