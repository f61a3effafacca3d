import { SeededRandom } from "@moldau/base";
import {
  type Edge,
  layOut,
  pack,
  type Point,
  type Size,
} from "../../../libs/services/console-ui/src/parts/graph-layout";

const BOX = { width: 160, height: 76 };

const overlap = (a: Point & Size, b: Point & Size) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

it("draws each stage once, with no box above another box or an edge, and acyclic edges from left to right", () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = new SeededRandom(seed);
    const ids = ["__proto__", "constructor", ...Array.from({ length: seed }, (_, i) => `stage ${i}`)];
    const hasCycles = seed % 2 === 0;
    const pairs = ids.flatMap((from, i) =>
      ids.flatMap((to, j): Edge[] => (i < j || (hasCycles && i > j) ? [[from, to]] : [])),
    );
    const edges = pairs.filter(() => random.next() < ids.length / pairs.length);
    const parts = layOut(edges, ids, BOX);
    expect(parts.flatMap(({ boxes }) => [...boxes.keys()]).sort()).toEqual(ids.toSorted());
    expect(parts.flatMap(({ routes }) => routes)).toHaveLength(edges.length);
    for (const { boxes, routes, width, height } of parts) {
      const areas = Array.from(boxes.values(), (corner) => ({ ...corner, ...BOX }));
      const passes = routes.flatMap(({ corners }) =>
        corners.slice(1, -1).map(({ x, y }) => ({ x, y: y + BOX.height / 2, width: BOX.width, height: 0 })),
      );
      for (const area of [...areas, ...passes]) {
        expect(areas.filter((other) => other !== area && overlap(area, other))).toEqual([]);
        expect(Math.min(area.x, area.y, width - area.x - area.width, height - area.y - area.height)).toBeGreaterThan(
          -0.01,
        );
      }
      for (const { corners } of routes) {
        const steps = corners.slice(1).map(({ x }, i) => x - corners[i]!.x);
        for (const step of steps) expect(hasCycles ? Math.abs(step) : step).toBe(BOX.width + 40);
      }
    }
  }
});

it("puts a dozen separate pipelines side by side, as far as the width allows", () => {
  const edges = Array.from({ length: 12 }, (_, i): Edge => [`producer ${i}`, `topic ${i}`]);
  const parts = layOut(edges, [], BOX);
  const columnsIn = (widthMax: number) => {
    const areas = pack(parts, widthMax).corners.map((corner, i) => ({ ...parts[i]!, ...corner }));
    for (const area of areas) expect(areas.filter((other) => overlap(area, other))).toEqual([area]);
    return new Set(areas.map(({ x }) => x)).size;
  };
  expect([300, 960, 1600].map(columnsIn)).toEqual([1, 2, 4]);
});
