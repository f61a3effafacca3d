import { type Consumer, createConsumer, KafkaClientError } from "@moldau/client";
import { nameOf } from "../clients/client";
import { check } from "./model";
import { offsetOf } from "./read-logs";
import { GROUP_SESSION_MS, type Site } from "./site";
import { type Stage, TIMEOUT_MS } from "./stage";

export const GROUP = "billing";
export const GROUP_TOPIC = "plain";

interface Member {
  readonly site: Site;
  readonly consumer: Consumer;
  isExact: boolean;
  /** Set while it has partitions, and has not begun to leave. */
  isActive: boolean;
  isClosing: boolean;
  hasLeft: boolean;
  /** Cut off from the other cluster, or dead. */
  isStranded: boolean;
}

/** A consumer group with one real consumer, which moves between the clusters. */
export class Group {
  /** The values that any member has received. */
  readonly received = new Set<string>();
  readonly #members: Member[] = [];
  /** By partition: the last offset whose commit was acknowledged. */
  readonly #committed = new Map<number, number>();
  readonly #options;

  constructor(private readonly stage: Stage) {
    this.#options = {
      groupId: GROUP,
      offsetReset: "earliest",
      isolation: stage.random.pick(["read_committed", "read_uncommitted"] as const),
      timeoutMs: TIMEOUT_MS,
      ...(stage.random.chance(0.5)
        ? ({ groupProtocol: "consumer" } as const)
        : ({ groupProtocol: "classic", sessionTimeoutMs: GROUP_SESSION_MS } as const)),
    } as const;
  }

  get site(): Site {
    return this.#members.at(-1)!.site;
  }

  /** `isExact`: it must continue at the committed offsets. Otherwise it may repeat records. */
  start(site: Site, { isExact }: { isExact: boolean }): void {
    const { stage } = this;
    const onAssigned = (partitions: readonly unknown[]): void => {
      if (partitions.length === 0 || member.isClosing) return;
      const other = this.#members.find((each) => each !== member && each.isActive && !each.isStranded);
      if (other) stage.violation("mirror-group-on-both-sides", `${GROUP} runs on ${other.site.name} and ${site.name}`);
      member.isActive = true;
    };
    const consumer = createConsumer({ ...this.#options, bootstrap: site.bootstrap, onAssigned });
    const member = { site, consumer, isExact, isActive: false, isClosing: false, hasLeft: false, isStranded: false };
    this.#members.push(member);
    stage.note(`a consumer starts on ${site.name}`);
    stage.background(() => this.#consume(member));
  }

  /** With `overlapMs`, the new consumer starts that long before the old one is closed. */
  async move(site: Site, { overlapMs = 0, isExact = true } = {}): Promise<void> {
    const old = this.#members.at(-1)!;
    await this.running();
    if (overlapMs > 0) {
      this.start(site, { isExact });
      await this.stage.sleep(overlapMs);
    }
    old.isClosing = true;
    const beganMs = this.stage.nowMs;
    await this.stage.until(`the consumer to leave ${old.site.name}`, () => old.hasLeft);
    // A consumer makes only one attempt to leave.
    if (this.stage.wasDisturbed(beganMs)) await this.removeMembers(old.site);
    if (overlapMs === 0) this.start(site, { isExact });
  }

  async running(): Promise<void> {
    await this.stage.until(`the group to run on ${this.site.name}`, () => this.#members.at(-1)!.isActive);
  }

  /** The consumers of a cluster that has failed are closed, as far as they still reach it. */
  strand(site: Site): void {
    for (const member of this.#members) {
      if (member.site === site) member.isStranded = member.isClosing = true;
      // Its group has not moved, and the last commits may never be copied.
      else if (!member.isActive) member.isExact = false;
    }
  }

  /** Saves the wait for the sessions of the members that have not left. */
  async removeMembers({ admin }: Site): Promise<void> {
    await this.stage.until("the removal of the members", async () => {
      const { members } = (await admin.describeGroups([GROUP]))[0]!;
      for (const { memberId } of members) await admin.removeGroupMember(GROUP, memberId);
      return members.length === 0;
    });
  }

  async #consume(member: Member): Promise<void> {
    const { consumer, site } = member;
    const lasts = new Map<number, { offset: number; atMs: number }>();
    const step = async () => {
      const records = await consumer.poll(300);
      for (const { partition, offset, value } of records) {
        const committed = this.#committed.get(partition) ?? 0;
        const message = `${GROUP} gets offset ${offset} of partition ${partition} on ${site.name}, but has committed ${committed}`;
        check(!member.isExact || lasts.has(partition) || offset >= committed, "mirror-group-repeats", message);
        const last = lasts.get(partition);
        const isNext =
          last === undefined || offset > last.offset || this.stage.wasDisturbed(last.atMs) || member.isStranded;
        check(
          isNext,
          "mirror-group-repeats",
          `${GROUP} gets offset ${offset} of partition ${partition} again, without a fault`,
        );
        lasts.set(partition, { offset, atMs: this.stage.nowMs });
        this.received.add(String(Buffer.from(value!)));
      }
      if (records.length === 0) return;
      await consumer.commit();
      if (!member.isStranded) for (const { partition, offset } of records) this.#committed.set(partition, offset + 1);
    };
    await this.stage.until("the subscription", () => consumer.subscribe([GROUP_TOPIC]).then(() => true));
    while (!member.isClosing) {
      await step().catch((error: unknown) => {
        if (!(error instanceof KafkaClientError)) throw error;
        this.stage.note(`the consumer on ${site.name} fails: ${error.message}`);
      });
      await this.stage.sleep(100);
    }
    member.isActive = false;
    await consumer.close({ commit: false }).catch(() => undefined);
    member.hasLeft = true;
  }

  /** Compares the offsets that a cluster has copied with its high watermarks, which are read later and never decrease. */
  async checkOffsets(site: Site): Promise<void> {
    const ignore = () => undefined;
    for (const at of (await site.admin.committedOffsets(GROUP).catch(ignore)) ?? []) {
      const endOffset = (await offsetOf(site, at, "end").catch(ignore)) ?? Infinity;
      const message = `${GROUP} has offset ${at.offset} in ${nameOf(at)} of ${site.name}, which ends at ${endOffset}`;
      check(at.offset <= endOffset, "mirror-offset-beyond-end", message);
    }
  }
}
