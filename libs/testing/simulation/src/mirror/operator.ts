import type { MirrorHandover, MirrorRequest, MirrorStatus, NewMirror } from "@moldau/extensions";
import { KafkaClientError } from "@moldau/client";
import { nameOf, type TopicPartition } from "../clients/client";
import { check } from "./model";
import { offsetOf } from "./read-logs";
import type { Site } from "./site";
import type { Stage } from "./stage";

export const QUIET_MS = 800;

/** Manages one mirror through `admin.mirror`. Interrupted commands are repeated. */
export class Operator {
  readonly name: string;
  readonly source: Site;
  readonly target: Site;
  /** The topics whose partitions have a reason to stop. */
  readonly damaged = new Set<string>();
  /** When the latest promotion or failover was first requested. */
  takeoverRequestedMs = Infinity;
  #last: MirrorStatus | undefined;

  constructor(
    private readonly stage: Stage,
    { source, target }: { source: Site; target: Site },
  ) {
    this.name = `from-${source.name.toLowerCase()}`;
    this.source = source;
    this.target = target;
  }

  async create(mirror: Pick<NewMirror, "options" | "isFailback"> = {}): Promise<void> {
    await this.command({ action: "create", source: { bootstrap: this.source.bootstrap }, ...mirror });
  }

  async command(fields: WithoutName<MirrorRequest>): Promise<MirrorStatus | undefined> {
    const { stage, name } = this;
    const send = async () => {
      const beganMs = stage.nowMs;
      stage.note(`${fields.action} ${name}`);
      try {
        return await this.target.admin.mirror({ ...fields, name } as MirrorRequest);
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        check(stage.wasDisturbed(beganMs), "mirror-unjustified", `${fields.action} fails: ${error.message}`);
        stage.note(`${fields.action} fails: ${error.message}`);
        stage.counted.push("repeated command");
        throw error;
      }
    };
    return (await stage.until(`${fields.action} of ${name}`, send)).mirrors[0];
  }

  /** Polls the status until `find` has a result. */
  status<T>(
    what: string,
    find: (status: MirrorStatus) => T | undefined | false,
    invariant?: "mirror-unreported",
  ): Promise<T> {
    const describe = async () => {
      const { mirrors } = await this.target.admin.mirror({
        action: "describe",
        name: this.name,
        includesPartitions: true,
      });
      const status = (this.#last = mirrors[0]!);
      for (const { name, partitions } of status.topics) {
        const stop = partitions.find((partition) => partition.stop)?.stop;
        check(!stop || this.damaged.has(name), "mirror-unjustified", `${name} has stopped: ${stop?.message}`);
      }
      return find(status);
    };
    return this.stage.until(() => `${what}; the status is ${JSON.stringify(this.#last)}`, describe, invariant);
  }

  /** Waits until the target has what the source has now. */
  async catchUp(partitions: readonly TopicPartition[] = this.stage.partitions): Promise<void> {
    for (const at of partitions) {
      const end = await this.stage.until(`the end of ${nameOf(at)}`, () => offsetOf(this.source, at, "end"));
      await this.status(`offset ${end} of ${nameOf(at)}`, ({ topics }) => {
        const topic = topics.find(({ name }) => name === at.topic);
        const { endOffset, lagSeconds = null } = topic?.partitions[at.partition] ?? {};
        return topic?.state === "copying" && lagSeconds !== null && (endOffset ?? -1) >= end;
      });
    }
  }

  /** The remedy for a failback that waits for a transaction which its coordinator has lost in a power cut. */
  async abortHangingTransactions(): Promise<void> {
    const { stage } = this;
    const { admin } = this.target;
    const isBlocked = ({ notes }: MirrorStatus) => notes.some(({ message }) => message.includes("txn find-hanging"));
    const isSaved = ({ topics }: MirrorStatus) => topics.length > 0 && topics.every(({ state }) => state !== "saving");
    const status = await this.status(
      "the saved topics, or a note",
      (each) => (isSaved(each) || isBlocked(each)) && each,
    );
    const saving = status.topics.filter(({ state }) => state === "saving").map(({ name }) => name);
    await stage.until("the hanging transactions", async () => {
      const producers = await admin.describeProducers(this.target.partitionsOf(saving));
      const open = producers.filter(({ transactionStartOffset }) => transactionStartOffset >= 0);
      for (const producer of open) await admin.abortTransaction(producer);
      if (open.length > 0) stage.count("hanging transaction aborted");
      return open.length === 0;
    });
  }

  async cutOver(): Promise<void> {
    await this.catchUp();
    await this.command({ action: "cutover" });
    await this.stage.spread(this.target);
  }

  /** Makes one attempt, and returns the reasons if it is declined. */
  async tryPromotion(): Promise<string[] | undefined> {
    this.takeoverRequestedMs = this.stage.nowMs;
    const { id } = (await this.command({ action: "promote", quietMs: QUIET_MS }))!.promotion!;
    const { state, reasons } = await this.status("the end of the promotion", ({ promotion }) => {
      return promotion?.id === id && (promotion.state === "done" || promotion.state === "declined") && promotion;
    });
    if (state === "done") return undefined;
    check(reasons.length > 0, "mirror-unreported", "a promotion was declined without a reason");
    this.stage.note(`declined: ${reasons.join(" ")}`);
    this.takeoverRequestedMs = Infinity;
    return reasons;
  }

  /** Nothing runs at the source any more, so only a fault may decline the promotion. */
  async promote(): Promise<void> {
    const { stage } = this;
    let reasons: string[] | undefined;
    const attempt = async () => {
      await stage.sleep(QUIET_MS + 400);
      const beganMs = stage.nowMs;
      reasons = await this.tryPromotion();
      if (reasons === undefined) return true;
      check(stage.wasDisturbed(beganMs), "mirror-unjustified", `the promotion was declined: ${reasons.join(" ")}`);
      stage.count("declined after a fault");
      return false;
    };
    await stage.until(() => `the promotion: ${reasons?.join(" ")}`, attempt);
  }

  async failOver(): Promise<void> {
    this.takeoverRequestedMs = this.stage.nowMs;
    await this.command({ action: "failover" });
  }

  /** By `topic-partition`, when the target owns all topics. */
  handovers(): Promise<Map<string, MirrorHandover>> {
    return this.status("the handovers", ({ topics }) => {
      const found = topics.flatMap(({ name, partitions }) =>
        partitions.flatMap(({ partition, handover }) =>
          handover ? [[`${name}-${partition}`, handover] as const] : [],
        ),
      );
      return topics.every(({ state }) => state === "owned") && new Map(found);
    });
  }
}

type WithoutName<T> = T extends unknown ? Omit<T, "name"> : never;
