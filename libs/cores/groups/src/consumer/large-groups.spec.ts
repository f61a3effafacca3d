import { execFileSync } from "node:child_process";
import { buildSync } from "esbuild";

describe("large groups of the consumer protocol", () => {
  it("need operations in proportion to their partitions when members change", () => {
    const { outputFiles } = buildSync({
      entryPoints: [require.resolve("../testing/large-group")],
      bundle: true,
      platform: "node",
      conditions: ["@moldau/source"],
      write: false,
    });
    const costOf = (topicCount: number) =>
      Number(
        execFileSync(process.execPath, ["-", String(topicCount)], { input: outputFiles[0]!.text, encoding: "utf8" }),
      );
    const ratio = costOf(10) / costOf(1);
    // Cost that grows with the square would give 100, and a counter that misses the work would give 1.
    expect(ratio).toBeLessThan(15);
    expect(ratio).toBeGreaterThan(2);
  });
});
