import { KafkaError } from "@moldau/base";
import { type ClientOptions, type GroupMember, joinGroup, KafkaClientError } from "@moldau/client";
import type { Log } from "../log";
import { Condition } from "./condition";
import { type ElectionProtocol, stickyElection } from "./election-protocol";

export interface ElectionOptions {
  readonly client: ClientOptions;
  /** The classic group that all nodes of the service join. */
  readonly groupId: string;
  /** Where the other nodes reach this node. It must be unique. */
  readonly url: string;
  /** Identifies the node across restarts (KIP-345). Default: its URL. */
  readonly nodeName?: string | undefined;
  /** Whether this node can become the leader. Default: true. */
  readonly isEligible?: boolean;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** The node takes no part in elections until `join` is called. */
  readonly isDeferred?: boolean | undefined;
  /** Default: `stickyElection`. */
  readonly protocol?: ElectionProtocol;
  readonly log: Log;
  /** Called after each election that this node wins. */
  onElected?(): void;
  /** Called on every node before each election. No leader is elected until it resolves or the session times out. */
  onRevoked?(): Promise<void>;
}

const ELECTING = "an election is in progress";

/** This node's membership in a group that elects one leader. The group coordinator detects failed nodes. */
export class LeaderElection {
  /** The leader's URL; undefined while there is no leader. */
  leader: string | undefined;
  /** Why there is no leader. */
  problem = ELECTING;
  /** The number of elections in which this node has taken part. It is not comparable between nodes. */
  term = 0;
  readonly url: string;
  readonly sessionTimeoutMs: number;
  /** Notified after each election, and after each failure to take part in one. */
  readonly changed = new Condition();
  private readonly ending = Promise.withResolvers<void>();
  /** Rejects when the group rejects this node. */
  readonly ended: Promise<void> = this.ending.promise;
  private readonly protocol: ElectionProtocol;
  private member: GroupMember | undefined;
  private hasLeft = false;
  private wasLeader = false;

  constructor(private readonly options: ElectionOptions) {
    this.url = options.url;
    this.sessionTimeoutMs = options.sessionTimeoutMs;
    this.protocol = options.protocol ?? stickyElection;
    if (!options.isDeferred) this.join();
  }

  /** Joins the election, unless the node has already joined or left. */
  join(): void {
    if (this.member !== undefined || this.hasLeft) return;
    const { options, protocol } = this;
    const { url, groupId, sessionTimeoutMs, heartbeatIntervalMs, isEligible = true } = options;
    const name = (options.nodeName ?? url).replace(/[^\w.]+/g, "-");
    this.member = joinGroup(options.client, {
      groupId,
      // A static member rejoins without a rebalance, so a node whose eligibility has changed needs another name.
      groupInstanceId: isEligible ? name : `${name}-follower`,
      type: protocol.type,
      name: protocol.name,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      metadata: () => Buffer.from(protocol.metadataOf({ url, isEligible, wasLeader: this.wasLeader })),
      assign(members) {
        const assignment = Buffer.from(
          protocol.elect(members.map(({ memberId, metadata }) => ({ memberId, metadata: textOf(metadata) }))),
        );
        return members.map(({ memberId }) => ({ memberId, assignment }));
      },
      onAssigned: (assignment) => this.accept(textOf(assignment)),
      onRevoked: async () => {
        this.leader = undefined;
        this.problem = ELECTING;
        await options.onRevoked?.();
      },
      onError: (error) => this.reportNoLeader(error),
    });
    const ended = this.member.ended.catch((error: Error) => {
      this.problem = error.message;
      this.changed.notify();
      if (!(error instanceof KafkaClientError) || error.code !== KafkaError.FENCED_INSTANCE_ID) throw error;
      throw new Error(`another node advertises ${url}, too; give each node its own URL (--advertise, host.name)`);
    });
    this.ending.resolve(ended);
  }

  /** False if there is a leader, or a known reason why there is none. */
  get isElecting(): boolean {
    return this.leader === undefined && this.problem === ELECTING;
  }

  /** This is also false on a leader that was disconnected or paused for so long that another node may have been elected. */
  get isLeader(): boolean {
    return this.leader === this.url && this.member?.isConfirmed === true;
  }

  async leave(): Promise<void> {
    this.hasLeft = true;
    await this.member?.leave();
  }

  private accept(assignment: string): void {
    this.term++;
    try {
      this.leader = this.protocol.leaderIn(assignment);
      this.options.log("info", `the leader is ${this.leader === this.url ? "this node" : this.leader}`);
    } catch (error) {
      this.reportNoLeader(error as Error);
    }
    this.wasLeader = this.leader === this.url;
    if (this.wasLeader) this.options.onElected?.();
    this.changed.notify();
  }

  private reportNoLeader({ message }: Error): void {
    this.problem = message;
    this.options.log("warn", `there is no leader: ${message}`);
    this.changed.notify();
  }
}

const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
