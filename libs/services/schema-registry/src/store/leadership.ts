import { KafkaError } from "@moldau/base";
import { type GroupMember, joinGroup, KafkaClientError } from "@moldau/client";
import { elect, leaderIn, type NodeIdentity, urlOfNode } from "@moldau/schemas";
import type { NodeSettings } from "../options";
import { Condition } from "./condition";

const ELECTING = "the nodes are electing one";

export interface LeadershipEvents {
  onElected(): void;
  /** Resolves when this node has no write on its way; no other node is elected before. */
  onRevoked(): Promise<void>;
}

/** This node's part in the election. */
export class Leadership {
  /** The leader's URL. */
  leader: string | undefined;
  /** Why there is none. */
  problem = ELECTING;
  /** Counts elections. */
  term = 0;
  readonly url: string;
  readonly changed = new Condition();
  /** Rejects when the group refuses this node. */
  readonly ended: Promise<void>;
  private readonly identity: NodeIdentity;
  private readonly member: GroupMember;

  constructor(
    private readonly settings: NodeSettings,
    private readonly events: LeadershipEvents,
  ) {
    const { groupId, sessionTimeoutMs, heartbeatIntervalMs, isEligible } = settings;
    this.identity = identityOf(settings);
    this.url = urlOfNode(this.identity);
    const name = (settings.nodeName ?? this.url).replace(/[^\w.]+/g, "-");
    this.member = joinGroup(settings.client, {
      groupId,
      // A node that returns with another eligibility needs a new election, and so another name.
      groupInstanceId: isEligible ? name : `${name}-follower`,
      type: "sr",
      name: "v0",
      sessionTimeoutMs,
      heartbeatIntervalMs,
      metadata: () => Buffer.from(JSON.stringify(this.identity)),
      assign(members) {
        const assignment = Buffer.from(
          elect(members.map(({ memberId, metadata }) => ({ memberId, metadata: textOf(metadata) }))),
        );
        return members.map(({ memberId }) => ({ memberId, assignment }));
      },
      onAssigned: (assignment) => this.accept(textOf(assignment)),
      onRevoked: () => {
        this.leader = undefined;
        this.problem = ELECTING;
        return events.onRevoked();
      },
      onError: (error) => this.complain(error),
    });
    this.ended = this.member.ended.catch((error: unknown) => {
      if (!(error instanceof KafkaClientError) || error.code !== KafkaError.FENCED_INSTANCE_ID) throw error;
      throw new Error(`another node advertises ${this.url}, too; give each its own URL (--advertise, host.name)`);
    });
  }

  /** False, too, for a leader that was cut off or paused for so long that there may be another one. */
  get isLeader(): boolean {
    return this.leader === this.url && this.member.isConfirmed;
  }

  leave(): Promise<void> {
    return this.member.leave();
  }

  private accept(assignment: string): void {
    this.term++;
    try {
      this.leader = leaderIn(assignment);
      this.settings.log("info", `the leader is ${this.leader === this.url ? "this node" : this.leader}`);
    } catch (error) {
      this.complain(error as Error);
    }
    this.identity.leader = this.leader === this.url;
    if (this.identity.leader) this.events.onElected();
    this.changed.notify();
  }

  private complain({ message }: Error): void {
    this.problem = message;
    this.settings.log("warn", `there is no leader: ${message}`);
  }
}

function identityOf({ url, isEligible }: NodeSettings): NodeIdentity {
  const { protocol, hostname, port } = new URL(url);
  const [scheme, usualPort] = protocol === "https:" ? (["https", 443] as const) : (["http", 80] as const);
  return {
    host: hostname,
    port: Number(port || usualPort),
    master_eligibility: isEligible,
    scheme,
    version: 1,
    leader: false,
  };
}

const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
