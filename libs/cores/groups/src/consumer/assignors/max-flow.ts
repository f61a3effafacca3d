interface Arc {
  readonly to: number;
  /** Residual capacity. */
  residual: number;
  /** Number of the reverse arc, along which flow can be taken back. */
  readonly back: number;
}

/**
 * Maximum flow from node 0 to node 1 through a network with integer capacities. Capacities may grow between two runs. Flow that was added
 * before a run is kept as far as possible, though perhaps on another path.
 * Source: Dinic's algorithm (1970).
 */
export class MaxFlow {
  static readonly SOURCE = 0;
  static readonly SINK = 1;
  private readonly arcs: Arc[] = [];
  private readonly arcsOf: number[][];

  constructor(nodeCount: number) {
    this.arcsOf = Array.from({ length: nodeCount }, () => []);
  }

  /** Returns the arc's number. */
  connect(from: number, to: number, capacity: number): number {
    const arc = this.arcs.length;
    this.arcs.push({ to, residual: capacity, back: arc + 1 }, { to: from, residual: 0, back: arc });
    this.arcsOf[from]!.push(arc);
    this.arcsOf[to]!.push(arc + 1);
    return arc;
  }

  /** Increases the capacity of an arc. */
  addCapacity(arc: number, by: number): void {
    this.arcs[arc]!.residual += by;
  }

  /** Adds flow along an arc. The caller has to add it to all arcs of a path from source to sink. */
  addFlow(arc: number, amount: number): void {
    this.send(arc, amount);
  }

  flow(arc: number): number {
    return this.arcs[this.arcs[arc]!.back]!.residual;
  }

  /** Computes the maximum flow. */
  run(): void {
    for (;;) {
      const depths = this.depths();
      if (depths[MaxFlow.SINK] === -1) return;
      const next = this.arcsOf.map(() => 0);
      while (this.augment(depths, next));
    }
  }

  /** Distance of each node from the source; -1 if it cannot be reached. */
  private depths(): number[] {
    const depths = this.arcsOf.map(() => -1);
    depths[MaxFlow.SOURCE] = 0;
    const queue = [MaxFlow.SOURCE];
    for (const node of queue) {
      for (const arc of this.arcsOf[node]!) {
        const { to, residual } = this.arcs[arc]!;
        if (residual === 0 || depths[to] !== -1) continue;
        depths[to] = depths[node]! + 1;
        queue.push(to);
      }
    }
    return depths;
  }

  /** Sends as much as possible along one shortest path. False if there is none. `next` skips arcs that are known to lead nowhere. */
  private augment(depths: readonly number[], next: number[]): boolean {
    const path: number[] = [];
    let node: number = MaxFlow.SOURCE;
    while (node !== MaxFlow.SINK) {
      const arc = this.arcsOf[node]![next[node]!];
      if (arc === undefined) {
        const last = path.pop();
        if (last === undefined) return false;
        node = this.arcs[this.arcs[last]!.back]!.to;
        next[node]!++;
        continue;
      }
      const { to, residual } = this.arcs[arc]!;
      if (residual > 0 && depths[to] === depths[node]! + 1) {
        path.push(arc);
        node = to;
      } else next[node]!++;
    }
    let bottleneck = Infinity;
    for (const arc of path) bottleneck = Math.min(bottleneck, this.arcs[arc]!.residual);
    for (const arc of path) this.send(arc, bottleneck);
    return true;
  }

  private send(arc: number, amount: number): void {
    const { back } = this.arcs[arc]!;
    this.arcs[arc]!.residual -= amount;
    this.arcs[back]!.residual += amount;
  }
}
