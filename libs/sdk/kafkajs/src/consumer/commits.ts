import { type GroupMember, KafkaError, type OffsetToCommit } from "@moldau/client";
import { KafkaJSProtocolError, type Offsets, type Untyped } from "../api";
import { byTopic, nameOf } from "../partitions";
import type { OwnedPartition } from "./owned-partition";
import type { RunContext } from "./run-context";

const REBALANCE_ERRORS: readonly unknown[] = [
  KafkaError.REBALANCE_IN_PROGRESS,
  KafkaError.ILLEGAL_GENERATION,
  KafkaError.UNKNOWN_MEMBER_ID,
];

/** Whether the error says that the member must join again. */
export function isRebalance(error: unknown): boolean {
  return error instanceof KafkaJSProtocolError && REBALANCE_ERRORS.includes(error.code);
}

/**
 * The offset commits of one generation of the group. They are sent one at a time, so that a retry cannot overwrite a later
 * offset. In kafkajs's terms, a partition's "resolved" offset is the one after the last message that the program has handled.
 */
export class Commits {
  private committedMs = performance.now();
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly context: RunContext,
    private readonly member: GroupMember,
    private readonly partitions: ReadonlyMap<string, OwnedPartition>,
    private readonly onRebalance: () => void,
  ) {}

  /** Whether `autoCommitInterval` or `autoCommitThreshold` has been reached. */
  isDue(nowMs: number): boolean {
    const { autoCommitInterval = Infinity, autoCommitThreshold } = this.context.options;
    if (nowMs - this.committedMs >= autoCommitInterval!) return true;
    if (autoCommitThreshold === undefined) return false;
    let count = 0;
    for (const { resolved, committed } of this.partitions.values()) count += Math.max(0, resolved - committed);
    return count >= autoCommitThreshold!;
  }

  uncommitted(): Offsets {
    return nested(this.resolved(), String);
  }

  /** Commits these offsets, or else the resolved ones. */
  commit(given?: readonly OffsetToCommit[]): Promise<void> {
    const done = this.last.then(() => this.send(given));
    this.last = done.catch((error: unknown) => isRebalance(error) && this.onRebalance());
    return done;
  }

  async settled(): Promise<void> {
    await this.last;
  }

  markCommitted(offsets: readonly OffsetToCommit[]): void {
    for (const at of offsets) {
      const owned = this.partitions.get(nameOf(at));
      if (owned !== undefined) owned.committed = at.offset;
    }
  }

  private async send(given: readonly OffsetToCommit[] | undefined): Promise<void> {
    const { session } = this.context;
    const offsets = given ?? this.resolved();
    if (offsets.length > 0) {
      await this.member.commit(offsets.map((at) => this.withLeaderEpoch(at))).catch(session.rethrow);
      this.markCommitted(offsets);
      session.events.emit("COMMIT_OFFSETS", {
        ...identityOf(this.member),
        ...nested(offsets, given ? Number : String),
      });
    }
    this.committedMs = performance.now();
  }

  /** The epoch lets the next reader of the partition detect a truncated log (KIP-320). */
  private withLeaderEpoch(at: OffsetToCommit): OffsetToCommit {
    return { ...at, leaderEpoch: this.partitions.get(nameOf(at))?.reader.leaderEpochBefore(at.offset) ?? -1 };
  }

  private resolved(): OffsetToCommit[] {
    return [...this.partitions.values()]
      .filter(({ resolved, committed }) => resolved !== committed)
      .map(({ topic, partition, resolved }) => ({ topic, partition, offset: resolved }));
  }
}

export function identityOf(member: GroupMember): { groupId: string; memberId: string; groupGenerationId: number } {
  const { groupId, memberId = "", generationId = -1 } = member.groupMetadata();
  return { groupId, memberId, groupGenerationId: generationId };
}

/** Contrary to its declarations, kafkajs lists the partitions of resolved offsets as strings. */
function nested(offsets: readonly OffsetToCommit[], idOf: (partition: number) => Untyped): Offsets {
  return {
    topics: byTopic(offsets, ({ partition, offset }) => ({
      partition: idOf(partition) as number,
      offset: String(offset),
    })),
  };
}
