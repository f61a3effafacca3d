import { type NodeId, timerMs } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { HealthFinding } from "@moldau/extensions";
import { finding } from "@moldau/problems";

/** How soon a port that was taken is tried again. */
const AGAIN_MS = 1_000;

/** The ports that stand for nodes under the `ports` policy. They open and close as nodes come and go. */
export class NodePorts {
  /** Nodes by port. */
  private readonly open = new Map<number, NodeId>();
  private wanted = new Map<number, NodeId>();
  private work: Promise<void> = Promise.resolve();
  /** Nodes whose port is in use by another listener or process. */
  private readonly taken = new Set<NodeId>();
  private again: NodeJS.Timeout | undefined;

  constructor(
    private readonly bootstrapPort: number,
    private readonly listen: (port: number) => Promise<number>,
    private readonly unlisten: (port: number) => Promise<void>,
    private readonly log: RoleContext["telemetry"]["log"],
    private readonly onTaken?: (nodeIds: NodeId[]) => void,
  ) {}

  follow(nodes: readonly { nodeId: NodeId; portOffset: number }[]): void {
    const wanted = new Map(nodes.map(({ nodeId, portOffset }) => [this.bootstrapPort + portOffset, nodeId]));
    if (wanted.size === this.wanted.size && lacking(wanted, this.wanted).length === 0) return;
    this.wanted = wanted;
    this.work = this.work.then(() => this.reconcile());
  }

  stop(): void {
    this.wanted = new Map();
    clearTimeout(this.again);
  }

  nodeAt(port: number): NodeId | undefined {
    return this.open.get(port) ?? this.wanted.get(port);
  }

  missing(nodeIds: readonly NodeId[]): string[] {
    return lacking(this.wanted, this.open)
      .filter(([, nodeId]) => nodeIds.includes(nodeId))
      .map(([port, nodeId]) => `port ${port} of node ${nodeId} is not open`);
  }

  /** Returns a finding for each port that this gateway cannot open. */
  findings(gatewayId: NodeId): HealthFinding[] {
    return this.closed().map(([port, nodeId]) =>
      finding("gateway-port-unavailable", { subject: String(gatewayId), problem: problemOf({ port, nodeId }) }),
    );
  }

  private closed(): [port: number, nodeId: NodeId][] {
    return lacking(this.wanted, this.open).filter(([, nodeId]) => this.taken.has(nodeId));
  }

  private async reconcile(): Promise<void> {
    clearTimeout(this.again);
    const gone = lacking(this.open, this.wanted).map(([port]) => port);
    for (const port of gone) this.open.delete(port);
    // The ports are closed concurrently, since each may take its grace period.
    await Promise.all(gone.map((port) => this.unlisten(port)));
    for (const [port, nodeId] of lacking(this.wanted, this.open)) {
      try {
        await this.listen(port);
        this.open.set(port, nodeId);
        this.taken.delete(nodeId);
      } catch (error) {
        if (!this.taken.has(nodeId)) this.log.error({ targetNode: nodeId, err: error }, problemOf({ port, nodeId }));
        this.taken.add(nodeId);
      }
    }
    this.onTaken?.(this.closed().map(([, nodeId]) => nodeId));
    if (lacking(this.wanted, this.open).length === 0) return;
    this.again = setTimeout(() => {
      this.work = this.work.then(() => this.reconcile());
    }, timerMs(AGAIN_MS));
    this.again.unref();
  }
}

function problemOf({ port, nodeId }: { port: number; nodeId: NodeId }): string {
  return (
    `port ${port} of node ${nodeId} cannot be opened: ` +
    "set another moldau.node.port.offset on that node, or move the listener or process that has the port"
  );
}

/** The entries of `all` that `some` does not have. */
function lacking(all: ReadonlyMap<number, NodeId>, some: ReadonlyMap<number, NodeId>): [number, NodeId][] {
  return [...all].filter(([port, nodeId]) => some.get(port) !== nodeId);
}
