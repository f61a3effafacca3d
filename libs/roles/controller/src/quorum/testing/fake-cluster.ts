import { type NodeId, SeededRandom } from "@moldau/base";
import { type Disk, nodeDisk } from "@moldau/disk";
import type { QuorumDefinition, RaftEnvelope } from "@moldau/contracts";
import { until } from "@moldau/e2e-support";
import { type ControllerAddress, noContext, PeerUnavailable, type Service, type ServiceRegistry } from "@moldau/rpc";
import type { RaftSettings } from "@moldau/raft";
import { systemClock } from "@moldau/timers";
import type { CommittedEntry, Leadership, LoadedSnapshot, Quorum } from "../quorum";
import type { QuorumPeers } from "../member-options";
import { startQuorum } from "../start-quorum";

const BOOTSTRAP = -2;
const addressOf = (id: NodeId): ControllerAddress => ({ id, host: "127.0.0.1", port: 10_000 + id });

type QuorumService = Service<typeof QuorumDefinition>;

/** A quorum member, and everything that it has reported since it started. */
export interface FakeNode {
  readonly quorum: Quorum;
  readonly committed: CommittedEntry[];
  readonly snapshots: LoadedSnapshot[];
  readonly leadership: Leadership[];
  readonly failures: Error[];
  readonly logged: string[];
}

/** Real members with real directories, and a network that can be disconnected. Each message takes one turn of the event loop. */
export class FakeCluster {
  readonly nodes = new Map<NodeId, FakeNode>();
  readonly #services = new Map<NodeId, QuorumService>();
  readonly #random = new SeededRandom(1);
  readonly #cut = new Set<NodeId>();
  readonly #killed: FakeNode[] = [];
  readonly #diskCalls = new Map<NodeId, Set<unknown>>();
  /** The node at the bootstrap address, if the voters may change. */
  bootstrap: NodeId;

  constructor(
    readonly ids: readonly NodeId[],
    readonly directoryOf: (id: NodeId) => string,
    readonly settings: {
      tickMs?: number;
      raft?: Partial<RaftSettings>;
      segmentBytes?: number;
      clusterId?: string;
      /** The initial voters of a cluster whose voters may change. */
      initialVoters?: readonly NodeId[];
      diskOf?: (id: NodeId) => Disk;
    } = {},
  ) {
    this.bootstrap = ids[0]!;
  }

  async start(id: NodeId): Promise<FakeNode> {
    const services: ServiceRegistry = {
      offer: (_definition, implementation) => this.#services.set(id, implementation as unknown as QuorumService),
      onCaller: () => () => undefined,
    };
    const { initialVoters } = this.settings;
    const dynamic = initialVoters !== undefined;
    let known: readonly ControllerAddress[] = dynamic ? [] : this.ids.map(addressOf);
    const peers: QuorumPeers = {
      quorum: (to) => {
        if (to === BOOTSTRAP) return this.#stub(id, this.bootstrap);
        if (!known.some((each) => each.id === to))
          throw new PeerUnavailable(`the address of ${to} is not known`, false);
        return this.#stub(id, to);
      },
      learnControllers: (controllers) => (known = controllers),
    };
    const failures: Error[] = [];
    const logged: string[] = [];
    const log = (_fields: object, message: string): void => void logged.push(message);
    const quorum = await startQuorum({
      nodeId: id,
      voters: (initialVoters ?? this.ids).map(addressOf),
      ...(dynamic && { dynamic: { self: addressOf(id), bootstrap: [BOOTSTRAP] } }),
      dir: this.directoryOf(id),
      disk: this.#watchedDisk(id),
      clusterId: this.settings.clusterId ?? "test-cluster",
      readHistory,
      peers,
      services,
      clock: systemClock,
      random: this.#random,
      log: { info: log, warn: log, error: log },
      fatal: (error) => failures.push(error),
      tickMs: this.settings.tickMs ?? 5,
      raft: this.settings.raft,
      segmentBytes: this.settings.segmentBytes,
    });
    const node: FakeNode = { quorum, committed: [], snapshots: [], leadership: [], failures, logged };
    quorum.onSnapshotLoaded((snapshot) => void node.snapshots.push(snapshot));
    quorum.onCommitted((entry) => void node.committed.push(entry));
    quorum.onLeadership((leadership) => node.leadership.push(leadership));
    this.nodes.set(id, node);
    this.#cut.delete(id);
    return node;
  }

  /** The node's disk, whose calls in progress are kept in `#diskCalls`. */
  #watchedDisk(id: NodeId): Disk {
    const calls = new Set<unknown>();
    this.#diskCalls.set(id, calls);
    return new Proxy(this.settings.diskOf?.(id) ?? nodeDisk, {
      get: (disk, name: keyof Disk) => {
        const member = disk[name];
        if (typeof member !== "function") return member;
        return (...args: unknown[]) => {
          const result: unknown = Reflect.apply(member, disk, args);
          calls.add(result);
          // The delay covers the gap between the steps of one write.
          void Promise.allSettled([result]).then(() => setImmediate(() => calls.delete(result)));
          return result;
        };
      },
    });
  }

  #stub(from: NodeId, to: NodeId): QuorumService {
    const reach = async (): Promise<QuorumService> => {
      await new Promise((resolve) => setImmediate(resolve));
      const target = this.#services.get(to);
      if (target === undefined || this.#cut.has(to) || this.#cut.has(from)) {
        throw new PeerUnavailable(`${to} cannot be reached from ${from}`, false);
      }
      return target;
    };
    return {
      step: async (request, call) => (await reach()).step(request, call),
      inspectVoter: async (request, call) => (await reach()).inspectVoter(request, call),
      reinstateVoter: async (request, call) => (await reach()).reinstateVoter(request, call),
    };
  }

  peersOf(from: NodeId): QuorumPeers {
    return { quorum: (to) => this.#stub(from, to) };
  }

  /** Delivers an envelope to a node without any checks. */
  async deliver(to: NodeId, envelope: RaftEnvelope): Promise<void> {
    await this.#services.get(to)!.step(envelope, noContext);
  }

  cut(id: NodeId): void {
    this.#cut.add(id);
  }

  heal(id: NodeId): void {
    this.#cut.delete(id);
  }

  /**
   * Like `kill -9`: the node can neither send nor receive any more. As with `kill -9`, its current write may still reach the disk.
   */
  async kill(id: NodeId): Promise<void> {
    this.cut(id);
    this.#services.delete(id);
    const node = this.nodes.get(id);
    if (node !== undefined) this.#killed.push(node);
    this.nodes.delete(id);
    await until(`the last write of node ${id} has ended`, () => !this.#diskCalls.get(id)?.size);
  }

  async stopAll(): Promise<void> {
    const all = [...this.nodes.values(), ...this.#killed];
    // Killed nodes may fail here, because their disks are gone.
    await Promise.all(all.map((node) => node.quorum.stop().catch(() => undefined)));
  }

  active(): FakeNode | undefined {
    return [...this.nodes.values()]
      .filter((node) => node.quorum.isActive && !this.#cut.has(node.quorum.nodeId))
      .sort((a, b) => b.quorum.epoch - a.quorum.epoch)[0];
  }
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (value: Uint8Array): string => new TextDecoder().decode(value);

/** The payload `created ID` or `migrated ID` gives a log its history. */
function readHistory(payload: Uint8Array): { id: string; isMigrated: boolean } | undefined {
  const [, origin, id] = /^(created|migrated) (\w+)$/.exec(text(payload.subarray(0, 40))) ?? [];
  return id === undefined ? undefined : { id, isMigrated: origin === "migrated" };
}
