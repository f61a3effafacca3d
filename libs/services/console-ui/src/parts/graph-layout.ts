// Arranges a directed graph from left to right. dagre lays out each connected part, and the parts fill the available width.
import { type EdgeLabel, Graph, type GraphLabel, layout, type NodeLabel } from "@dagrejs/dagre";

export type Edge = readonly [from: string, to: string];

/** All lengths are in pixels. */
export interface Size {
  width: number;
  height: number;
}

export interface Point {
  x: number;
  y: number;
}

/** A connected part of a graph. Its points are relative to its top left corner. */
export interface Part extends Size {
  /** The top left corner of each box. */
  boxes: Map<string, Point>;
  /** For each edge, the corners of its two boxes, and between them those of the empty boxes through which it passes. */
  routes: { edge: Edge; corners: Point[] }[];
}

const GAP = { column: 40, row: 14, edge: 8, part: 32 };

/** `ids` may add boxes without edges, and decides the order of the parts. */
export function layOut(edges: readonly Edge[], ids: readonly string[], box: Size): Part[] {
  const neighbors = new Map([...ids, ...edges.flat()].map((id): [string, string[]] => [id, []]));
  for (const [from, to] of edges) {
    neighbors.get(from)!.push(to);
    neighbors.get(to)!.push(from);
  }
  const placed = new Set<string>();
  return [...neighbors.keys()].flatMap((first) => {
    if (placed.has(first)) return [];
    const members = new Set([first]);
    for (const id of members) for (const next of neighbors.get(id)!) members.add(next);
    for (const id of members) placed.add(id);
    // The order of `ids` changes with the states of the stages, which must not move the boxes of a part.
    const own = edges.filter(([from]) => members.has(from)).sort((a, b) => a.join().localeCompare(b.join()));
    return layOutPart(own, [...members].sort(), box);
  });
}

function layOutPart(edges: readonly Edge[], ids: readonly string[], box: Size): Part {
  // dagre uses its ids as the keys of objects, so it gets no text that a user has chosen.
  const keys = new Map(ids.map((id, i) => [id, `n${i}`]));
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({ rankdir: "LR", ranksep: GAP.column, nodesep: GAP.row, edgesep: GAP.edge });
  for (const key of keys.values()) graph.setNode(key, { ...box });
  for (const [from, to] of edges) graph.setEdge(keys.get(from)!, keys.get(to)!, {});
  layout(graph, { useDynamic: false });
  const cornerOf = ({ x, y }: Partial<Point>): Point => ({ x: x! - box.width / 2, y: y! - box.height / 2 });
  const boxes = new Map(ids.map((id) => [id, cornerOf(graph.node(keys.get(id)!))]));
  const routes = edges.map((edge) => {
    const [from, to] = edge;
    // Between its ends, dagre's points alternate between the gaps and the columns.
    const inner: Point[] = graph.edge(keys.get(from)!, keys.get(to)!).points!.slice(1, -1);
    return { edge, corners: [boxes.get(from)!, ...inner.filter((_, i) => i % 2 === 1).map(cornerOf), boxes.get(to)!] };
  });
  // dagre's own height omits the edges that pass above or below all boxes.
  const passes = routes.flatMap(({ corners }) => corners.slice(1, -1));
  const extents = [
    ...[...boxes.values()].flatMap(({ y }) => [y, y + box.height]),
    ...passes.map(({ y }) => y + box.height / 2),
  ];
  const top = extents.reduce((a, b) => Math.min(a, b));
  for (const corner of [...boxes.values(), ...passes]) corner.y -= top;
  return { boxes, routes, width: graph.graph().width!, height: extents.reduce((a, b) => Math.max(a, b)) - top };
}

/** Puts each part in turn as high, and then as far left, as it fits. A part that is too wide widens the picture. */
export function pack(parts: readonly Part[], widthMax: number): Size & { corners: Point[] } {
  const limit = Math.max(widthMax, ...parts.map(({ width }) => width));
  const placed: (Point & Size)[] = [];
  for (const { width, height } of parts) {
    const corners = placed.flatMap((each) => {
      const right = each.x + each.width + GAP.part;
      const below = each.y + each.height + GAP.part;
      return [
        { x: right, y: each.y },
        { x: each.x, y: below },
        { x: 0, y: below },
      ];
    });
    const isFree = ({ x, y }: Point) =>
      x + width <= limit &&
      placed.every(
        (each) =>
          x >= each.x + each.width + GAP.part ||
          y >= each.y + each.height + GAP.part ||
          each.x >= x + width + GAP.part ||
          each.y >= y + height + GAP.part,
      );
    const corner = [{ x: 0, y: 0 }, ...corners].sort((a, b) => a.y - b.y || a.x - b.x).find(isFree)!;
    placed.push({ ...corner, width, height });
  }
  return {
    corners: placed,
    width: Math.max(0, ...placed.map(({ x, width }) => x + width)),
    height: Math.max(0, ...placed.map(({ y, height }) => y + height)),
  };
}
