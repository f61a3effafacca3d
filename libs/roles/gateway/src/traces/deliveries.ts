import { timerMs } from "@moldau/base";
import type { SampledRecord, SampledRecords } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import { type FetchRequest, receiveCall } from "@moldau/protocol";
import { AclOperation, AclResourceType } from "@moldau/security";
import type { Attributes, Cell } from "@moldau/telemetry";
import type { Call } from "../requests/call";
import { ClientGroups } from "./client-groups";
import { FairQueue } from "./fair-queue";
import { skippedCell } from "./skipped";

/** A consumer that catches up gets thousands of sampled records at once, which would overflow the exporter's queue. */
const PACE = { stepMs: 100, deliveries: 100 };
const WAITING_MAX = 20_000;

interface Source {
  readonly topic: string;
  readonly partition: number;
  /** The group of a ShareFetch request, or the Fetch request. */
  readonly reader: string | Pick<FetchRequest, "replicaId" | "replicaState" | "unknownTags">;
}

/** What the sampled records of one partition in one response have in common. Times are monotonic. */
interface Response {
  readonly topic: string;
  readonly attributes: Attributes;
  readonly startMs: number;
  readonly endMs: number;
  /** The context of the fetch's own span. */
  readonly link: string | undefined;
}

/**
 * Adds two spans to the trace of each sampled record that a consumer fetches: its wait in the topic, and its delivery. The
 * broker has said which records are sampled. The spans are queued by topic and client, and recorded at a limited pace.
 */
export class Deliveries {
  readonly groups: ClientGroups;
  readonly #skipped: Cell;
  /** A delivery already has a place reserved in this queue while it waits for its response or group. */
  readonly #queue = new FairQueue<[SampledRecord, Response]>(WAITING_MAX);
  #leftInStep = PACE.deliveries;
  #step: NodeJS.Timeout | undefined;

  constructor(
    private readonly context: Pick<
      RoleContext<"gateway">,
      "nodeId" | "clock" | "telemetry" | "observer" | "peers" | "access"
    >,
  ) {
    this.groups = new ClientGroups(context);
    this.#skipped = skippedCell(context.telemetry.metrics, "delivery");
  }

  /** The spans end when the operating system has accepted the response. */
  add(call: Call, source: Source, sampled: SampledRecords): void {
    const { nodeId, clock, telemetry } = this.context;
    const { topic, partition } = source;
    if (call.signal.aborted || (call.span === undefined && !telemetry.tracing.isParentBased)) return;
    if (isInspection(source)) return;
    const flow = `${topic} ${call.clientId}`;
    const records = sampled.records.slice(0, this.#queue.reserve(flow, sampled.records.length));
    this.#skipped.value += sampled.records.length - records.length;
    if (records.length === 0) return;
    for (const { traceparent } of records) call.span?.link(traceparent);
    const startMs = clock.monotonicMs();
    const sent = new Promise<number>((resolve) => call.memory.lend(() => resolve(clock.monotonicMs())));
    void Promise.all([sent, this.#groupOf(call, source, records[0]!.offset)]).then(([endMs, groupId]) => {
      const attributes: Attributes = {
        "messaging.system": "kafka",
        "moldau.node.id": nodeId,
        "messaging.client.id": call.clientId ?? "",
        "messaging.destination.name": topic,
        "messaging.destination.partition.id": String(partition),
      };
      if (groupId) attributes["messaging.consumer.group.name"] = groupId;
      const tenant = call.client.tenantTraffic?.name;
      if (tenant !== undefined) attributes["moldau.tenant"] = tenant;
      const response = { topic, attributes, startMs, endMs, link: call.span?.traceparent };
      for (const record of records) this.#queue.push(flow, [record, response]);
      this.#drain();
    });
  }

  async #groupOf(call: Call, { topic, partition, reader }: Source, offset: number): Promise<string | undefined> {
    if (typeof reader === "string") return reader;
    const stated = receiveCall("consumerGroup", reader.unknownTags)?.request;
    if (stated === undefined) return this.groups.of(call, { topic, partition, offset });
    if (stated === "") return undefined;
    const groupId = (call.mapping?.names.prefix ?? "") + stated;
    const { access } = this.context;
    return access.allows(call.requester, AclOperation.READ, AclResourceType.GROUP, groupId, { quiet: true })
      ? groupId
      : undefined;
  }

  #drain(): void {
    const due = this.#queue.take(this.#leftInStep);
    if (due.length === 0) return;
    this.#leftInStep -= due.length;
    for (const [record, response] of due) this.#record(record, response);
    this.#step ??= setTimeout(() => {
      this.#step = undefined;
      this.#leftInStep = PACE.deliveries;
      this.#drain();
    }, timerMs(PACE.stepMs)).unref();
  }

  #record({ offset, traceparent, ageUs }: SampledRecord, response: Response): void {
    const { tracing } = this.context.telemetry;
    const { topic, startMs, endMs, link } = response;
    const attributes = { "messaging.kafka.offset": offset, ...response.attributes };
    tracing
      .open(`wait in ${topic}`, traceparent, { startMs: startMs - ageUs / 1_000, attributes })
      .end(undefined, startMs);
    const delivery = tracing.open("deliver", traceparent, { kind: "consumer", startMs, attributes });
    if (link !== undefined) delivery.link(link);
    delivery.end(undefined, endMs);
  }
}

/** Tools that compare replicas send a replica id. */
function isInspection({ reader }: Source): boolean {
  if (typeof reader === "string") return false;
  const { replicaId, replicaState, unknownTags } = reader;
  return replicaId !== -1 || replicaState.replicaId !== -1 || receiveCall("inspection", unknownTags) !== undefined;
}
