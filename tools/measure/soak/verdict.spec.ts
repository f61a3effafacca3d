import type { Sample } from "./server";
import { judge } from "./verdict";

const MB = 1024 * 1024;
const flat = { descriptors: 90, series: 900, collectedHeap: MB, heap: MB, external: MB, anonymous: 150 * MB, cpuMs: 0 };
const month = (at: (hour: number) => Partial<Sample>): Sample[] =>
  Array.from({ length: 720 }, (_, hour) => ({ ...flat, ...at(hour) }));

describe("the verdict of a soak", () => {
  it("accepts a warm-up, and the rise and fall of garbage", () => {
    expect(judge(month((hour) => ({ anonymous: (Math.min(hour, 150) + (hour % 60)) * MB }))).growing).toEqual([]);
  });

  it("finds a descriptor, a series or 100 KB that stay for each topic", () => {
    const { growing, report } = judge(month((hour) => ({ descriptors: hour, series: hour, anonymous: hour * 1e5 })));
    expect(growing).toEqual(["descriptors", "series", "anonymous"]);
    expect(report).toMatch(/descriptors +▁+▂+▃+▄+▅+▆+▇+█+ +270 +630/);
  });
});
