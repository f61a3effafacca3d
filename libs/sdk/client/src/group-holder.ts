// Keeps one static member (KIP-345) in each of many classic groups, with one connection to each coordinator.
import { KafkaError, timerMs } from "@moldau/base";
import { within } from "@moldau/timers";
import type { ClientOptions, GroupHolder, GroupHolderOptions } from "./api";
import { calls } from "./calls";
import { check } from "./client-error";
import { ANSWER_SLACK_MS, Cluster } from "./cluster";
import { consumerProtocol } from "./consumer/consumer-protocol";
import { readOptions } from "./options";

/**
 * A join of an empty group blocks its connection for `group.initial.rebalance.delay.ms`, so each join has its own connection.
 * This is the maximum number of concurrent joins.
 */
const JOINS_MAX = 32;
const HEARTBEATS_PER_SESSION = 6;
const LEAVE_MS = 1_000;

/** The membership that protects one group. */
interface Hold {
  topics: readonly string[];
  /** Undefined until the first join has ended. */
  member?: { readonly memberId: string; readonly generationId: number };
  joining?: { readonly cluster: Cluster; readonly done: Promise<void> } | undefined;
}

/**
 * Protects the offsets of groups that are committed in transactions without a membership. Brokers reject the deletion of
 * a group that has a member, and the deletion or change of its offsets, and they do not let its offsets expire.
 */
export function createGroupHolder(client: ClientOptions, options: GroupHolderOptions): GroupHolder {
  return new Holder(readOptions("createGroupHolder", client), options);
}

class Holder implements GroupHolder {
  private readonly cluster: Cluster;
  private readonly holds = new Map<string, Hold>();
  /** The groups that wait for a join. */
  private readonly waiting = new Set<string>();
  private readonly heartbeats: NodeJS.Timeout;
  private joinCount = 0;
  private isBeating = false;
  private isClosed = false;

  constructor(
    private readonly client: ConstructorParameters<typeof Cluster>[0],
    private readonly options: GroupHolderOptions,
  ) {
    this.cluster = new Cluster(client);
    const intervalMs = timerMs(options.sessionTimeoutMs / HEARTBEATS_PER_SESSION);
    this.heartbeats = setInterval(() => void this.sendHeartbeats(), intervalMs).unref();
  }

  hold(groupId: string, topics: readonly string[]): void {
    const hold = this.holds.get(groupId);
    if (this.isClosed || hold?.topics.join() === topics.join()) return;
    this.holds.set(groupId, Object.assign(hold ?? {}, { topics }));
    this.waiting.add(groupId);
    this.startJoins();
  }

  async release(groupId: string): Promise<void> {
    const joining = this.holds.get(groupId)?.joining;
    this.holds.delete(groupId);
    this.waiting.delete(groupId);
    await joining?.cluster.close();
    await joining?.done;
    await this.leave(groupId, "");
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.heartbeats);
    const holds = [...this.holds];
    this.holds.clear();
    this.waiting.clear();
    await Promise.all(holds.flatMap(([, { joining }]) => joining?.cluster.close() ?? []));
    // The member id keeps a holder from removing its successor.
    const left = holds.map(([groupId, { member }]) => this.leave(groupId, member?.memberId ?? ""));
    await within(LEAVE_MS, Promise.allSettled(left), undefined);
    await this.cluster.close();
  }

  private startJoins(): void {
    for (const groupId of this.waiting) {
      if (this.joinCount >= JOINS_MAX) return;
      const hold = this.holds.get(groupId);
      if (hold?.joining !== undefined) continue;
      this.waiting.delete(groupId);
      if (hold === undefined) continue;
      const cluster = new Cluster(this.client);
      this.joinCount++;
      const done = this.join(cluster, groupId, hold)
        .catch((error: Error) => (this.forget(groupId, hold) ? this.options.onError(groupId, error) : undefined))
        .then(() => cluster.close())
        .finally(() => {
          this.joinCount--;
          hold.joining = undefined;
          this.startJoins();
        });
      hold.joining = { cluster, done };
    }
  }

  /** Joins the group as its leader, and assigns no partitions. The subscription alone protects the offsets of its topics. */
  private async join(cluster: Cluster, groupId: string, hold: Hold): Promise<void> {
    const { groupInstanceId, sessionTimeoutMs } = this.options;
    const protocols = [
      { name: "moldau-holder", metadata: consumerProtocol.writeSubscription({ topics: hold.topics }) },
    ];
    const group = { groupId, groupInstanceId };
    const request = {
      ...group,
      sessionTimeoutMs,
      rebalanceTimeoutMs: sessionTimeoutMs,
      protocolType: "consumer",
      protocols,
    };
    const timeoutMs = sessionTimeoutMs + ANSWER_SLACK_MS;
    await cluster.withCoordinator(groupId, async (ask) => {
      let joined = await ask(calls.joinGroup, () => ({ ...request, memberId: "" }), { timeoutMs });
      // A member that replaces its predecessor continues that generation; only a second join changes the subscription.
      if (joined.errorCode === 0 && (joined.skipAssignment || joined.leader !== joined.memberId)) {
        const { memberId } = joined;
        joined = await ask(calls.joinGroup, () => ({ ...request, memberId }), { timeoutMs });
      }
      check(`join group ${groupId}`, joined.errorCode);
      const member = (hold.member = { memberId: joined.memberId, generationId: joined.generationId });
      const assignment = consumerProtocol.writeAssignment({ partitions: [] });
      const assignments = joined.members.map(({ memberId }) => ({ memberId, assignment }));
      const synced = await ask({ ...calls.syncGroup, max: 4 }, { ...group, ...member, assignments }, { timeoutMs });
      check(`join group ${groupId}`, synced.errorCode);
    });
  }

  private async sendHeartbeats(): Promise<void> {
    if (this.isBeating) return;
    this.isBeating = true;
    const { groupInstanceId } = this.options;
    const beats = [...this.holds].map(async ([groupId, hold]) => {
      const { member, joining } = hold;
      if (member === undefined || joining !== undefined) return;
      await this.cluster
        .withCoordinator(groupId, async (ask) => {
          const { errorCode } = await ask(calls.heartbeat, { groupId, groupInstanceId, ...member });
          check(`heartbeat of group ${groupId}`, errorCode);
        })
        // The caller's next `hold` joins again, and reports a lasting error.
        .catch(() => hold.member === member && hold.joining === undefined && this.forget(groupId, hold));
    });
    await Promise.all(beats);
    this.isBeating = false;
  }

  /** Removes a hold unless it has been replaced or released, and returns whether it did. */
  private forget(groupId: string, hold: Hold): boolean {
    return this.holds.get(groupId) === hold && this.holds.delete(groupId);
  }

  /** Leaves a group. An empty member id removes whichever member has the instance id. */
  private leave(groupId: string, memberId: string): Promise<void> {
    const members = [{ memberId, groupInstanceId: this.options.groupInstanceId }];
    return this.cluster.withCoordinator(groupId, async (ask) => {
      const { errorCode } = await ask(calls.leaveGroup, { groupId, members });
      if (errorCode !== KafkaError.UNKNOWN_MEMBER_ID) check(`leave group ${groupId}`, errorCode);
    });
  }
}
