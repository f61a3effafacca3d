// Facts about this coordinator's groups, for the health checks and the pipeline's graph. They are computed on request, from the
// figures that the lag metrics already have.
import type { Clock } from "@moldau/base";
import { isStreamsMetadata } from "@moldau/extensions";
import { type GroupState, readPartitions } from "@moldau/groups";
import { type GroupFacts, LoopTurn } from "@moldau/host";
import type { Metrics } from "@moldau/telemetry";
import type { LagMetricsContext } from "./lag-metrics";
import type { LagTracker } from "./lag-tracker";

interface Draft {
  facts: GroupFacts;
  topics: Set<string>;
  /** The sum of the committed offsets. */
  position: number;
  /** The time since the last commit. */
  quietMs?: number;
}

interface Sample {
  position: number;
  atMs: number;
}

interface Client {
  readonly clientId: string;
}

interface AnyGroup {
  readonly groupId: string;
  readonly members: { readonly size: number; values(): Iterable<Client | { readonly metadata: Client }> };
}

const CLIENT_IDS_MAX = 1_000;
/** The window for a group's consumption rate. It is longer than the usual commit intervals. */
const RATE_WINDOW_MS = 30_000;
const STREAMS_PROTOCOLS = ["stream", "moldau-streams"];

export class GroupFactsReader {
  /**
   * What is remembered of each group between two reads. `older` and `newer` are positions about one rate window apart, and
   * `changed` is the last change of the position.
   */
  private progress = new Map<string, { older: Sample; newer: Sample; changed: Sample; clientIds: string[] }>();

  private readonly startMs: number;

  constructor(
    private readonly context: LagMetricsContext,
    private readonly parts: { tracker: LagTracker; metrics: Pick<Metrics, "read">; clock: Clock },
  ) {
    this.startMs = parts.clock.monotonicMs();
  }

  async read(): Promise<GroupFacts[]> {
    const drafts = new Map<string, Draft>();
    const turn = new LoopTurn(this.parts.clock);
    const omitted = this.context.omitted?.() ?? new Set<string>();
    for (const state of [...this.context.states()]) {
      for (const draft of draftsOf(state, omitted)) drafts.set(draft.facts.groupId, draft);
      await this.addOffsets(state, drafts, { turn, omitted });
    }
    this.addQueues(drafts);
    this.addProgress(drafts);
    return [...drafts.values()].map(({ facts, topics }) => Object.assign(facts, { topics: [...topics] }));
  }

  private async addOffsets(
    state: GroupState,
    drafts: Map<string, Draft>,
    { turn, omitted }: { turn: LoopTurn; omitted: ReadonlySet<string> },
  ): Promise<void> {
    const { topicsByName } = this.context.image();
    const nowMs = this.context.nowMs();
    for (const { groupId, topic, partition, committed } of readPartitions(state, omitted)) {
      if (turn.isOver()) await turn.next();
      const draft = drafts.get(groupId);
      const topicId = topicsByName.get(topic)?.id;
      if (draft === undefined || topicId === undefined) continue;
      draft.topics.add(topic);
      // A consumer that has started at the end of the log has nothing to commit, and is not behind.
      if (committed === undefined) continue;
      const { facts } = draft;
      draft.position += committed;
      const commit = state.offset(groupId, topic, partition);
      if (commit) draft.quietMs = Math.min(draft.quietMs ?? Infinity, nowMs - commit.commitTimestampMs);
      if (isStreamsMetadata(commit?.metadata ?? "")) facts.kind = "streams";
      const lag = this.parts.tracker.lagOf({ topicId, partition }, committed, nowMs);
      if (lag === undefined) continue;
      facts.lag = (facts.lag ?? 0) + lag.records;
      facts.lagSeconds = Math.max(facts.lagSeconds ?? 0, lag.seconds);
    }
  }

  /**
   * Adds the figures of share groups, which are read from their gauges. The labels are group, topic, partition and, for
   * records, state.
   */
  private addQueues(drafts: Map<string, Draft>): void {
    const each = (name: string, add: (draft: Draft, value: number, labels: readonly string[]) => void): void => {
      for (const [labels, value] of this.parts.metrics.read(name)) {
        const draft = drafts.get(labels[0]!);
        if (draft !== undefined) add(draft, value, labels);
      }
    };
    each("moldau_share_group_start_offset", (draft, offset, [, topic]) => {
      draft.position += offset;
      draft.topics.add(topic!);
    });
    each("moldau_share_group_records", ({ facts }, count, [, , , state]) => {
      if (state === "waiting") facts.lag = (facts.lag ?? 0) + count;
      if (state === "dead_letter_pending") facts.deadLettersPending += count;
    });
    each("moldau_share_group_oldest_record_age_seconds", ({ facts }, seconds) => {
      facts.lagSeconds = Math.max(facts.lagSeconds ?? 0, seconds);
    });
    each("moldau_share_group_waiting_age_seconds", ({ facts }, seconds) => {
      facts.waitedSeconds = Math.max(facts.waitedSeconds ?? 0, seconds);
    });
    each("moldau_share_group_retention_used_ratio", ({ facts }, ratio) => {
      facts.retentionUsed = Math.max(facts.retentionUsed, ratio);
    });
  }

  /** Adds each group's consumption rate, and the time for which it has made no progress (`stillSeconds`). */
  private addProgress(drafts: Map<string, Draft>): void {
    const before = this.progress;
    const atMs = this.parts.clock.monotonicMs();
    this.progress = new Map();
    for (const [groupId, { facts, position, quietMs = 0 }] of drafts) {
      const now = { position, atMs };
      const known = before.get(groupId) ?? { older: now, newer: now, changed: now, clientIds: [] };
      // The last members still connect a stopped program with the topics that it has written.
      if (facts.members > 0) known.clientIds = facts.clientIds;
      else facts.clientIds = known.clientIds;
      if (atMs - known.newer.atMs >= RATE_WINDOW_MS) [known.older, known.newer] = [known.newer, now];
      if (position !== known.changed.position) known.changed = now;
      this.progress.set(groupId, known);
      const spanMs = atMs - known.older.atMs;
      if (spanMs >= RATE_WINDOW_MS / 3) facts.rate = (1000 * Math.max(0, position - known.older.position)) / spanMs;
      // No group could commit while the cluster was down, so each needs time to return after a start.
      facts.stillSeconds = Math.max(Math.min(quietMs, atMs - this.startMs), atMs - known.changed.atMs) / 1000;
    }
  }
}

function* draftsOf(state: GroupState, omitted: ReadonlySet<string>): Generator<Draft> {
  const measured = <G extends AnyGroup>(groups: Iterable<G>) =>
    [...groups].filter(({ groupId }) => !omitted.has(groupId));
  for (const group of measured(state.groups.values())) yield draftOf(group, classicKind(group));
  for (const group of measured(state.consumerGroups.values())) yield draftOf(group, "group");
  for (const group of measured(state.streamsGroups.values())) yield draftOf(group, "streams");
  for (const group of measured(state.shareGroups.values())) yield draftOf(group, "queue");
}

function classicKind(group: { protocolType: string; protocolName: string | null }): GroupFacts["kind"] {
  if (STREAMS_PROTOCOLS.includes(group.protocolName ?? "")) return "streams";
  if (group.protocolType.endsWith("connect")) return "connect";
  if (group.protocolType === "sr") return "registry";
  return ["", "consumer"].includes(group.protocolType) ? "group" : "other";
}

function draftOf({ groupId, members }: AnyGroup, kind: GroupFacts["kind"]): Draft {
  const all = Array.from(members.values(), (member) => ("clientId" in member ? member : member.metadata).clientId);
  const clientIds = [...new Set(all)].slice(0, CLIENT_IDS_MAX);
  const figures = { lag: null, lagSeconds: null, rate: null, stillSeconds: 0, deadLettersPending: 0, retentionUsed: 0 };
  const facts = { groupId, kind, members: members.size, clientIds, topics: [], ...figures };
  return { facts, topics: new Set(), position: 0 };
}
