import { responsibleFunction } from "./responsible-function";
import { ownWork } from "./measure";
import { Measurement } from "./measurement";
import { parseOptions } from "./options";

it("excludes garbage collection and time in which the thread did not run", () => {
  const turn = { fromMs: 100, toMs: 300, cpuMs: 100 };
  expect(
    ownWork(turn, [
      { fromMs: 90, toMs: 120 },
      { fromMs: 200, toMs: 220 },
    ]),
  ).toEqual({ ownMs: 80, collectionMs: 20 });
  expect(ownWork(turn, [{ fromMs: 0, toMs: 50 }])).toEqual({ ownMs: 100, collectionMs: 0 });
});

it("names the innermost function of this repository that took at least half of the turn", () => {
  const frame = (functionName: string, url: string) => ({ functionName, url, lineNumber: 0, columnNumber: 0 });
  const profile = {
    nodes: [
      { id: 1, callFrame: frame("(root)", ""), children: [2] },
      { id: 2, callFrame: frame("dispatch", "ours"), children: [3, 5] },
      { id: 3, callFrame: frame("metadata", "ours"), children: [4] },
      { id: 4, callFrame: frame("map", "") },
      { id: 5, callFrame: frame("span", "ours") },
    ],
    samples: [4, 4, 4, 5],
    timeDeltas: [1000, 1000, 1000, 1000],
    startTime: 5000,
  };
  const sourceOf = ({ url, functionName }: { url: string; functionName: string }) =>
    url === "" ? undefined : `${functionName}.ts`;
  expect(responsibleFunction({ profile, startUs: 5000 }, { fromMs: 0, toMs: 10 }, sourceOf)).toBe(
    "metadata.ts metadata",
  );
  expect(responsibleFunction({ profile, startUs: 5000 }, { fromMs: 3.5, toMs: 10 }, sourceOf)).toBe("span.ts span");
});

it("notices a blocked event loop", async () => {
  const measurement = new Measurement(parseOptions(["--topics", "1", "--groups", "1"])!, () => undefined);
  try {
    expect(await measurement.seesStandstill(300)).toBeGreaterThan(250);
  } finally {
    await measurement.stop();
  }
});
