import { mergeProcessCovs } from "@bcoe/v8-coverage";
import CoverageMerger from "./jest-coverage-merger.cjs";

/** A module that ran once, except for one block. */
function script(url, [startOffset, endOffset]) {
  const ranges = [
    { startOffset: 0, endOffset: 100, count: 1 },
    { startOffset, endOffset, count: 0 },
  ];
  return { result: { scriptId: "0", url, functions: [{ functionName: "", isBlockCoverage: true, ranges }] } };
}

const coverageOfSpecs = () => [
  [script("a.ts", [10, 30])],
  [script("a.ts", [20, 40]), script("b.ts", [50, 60])],
  [script("b.ts", [70, 80]), script("a.ts", [25, 90])],
];

/** As Jest merges the results at the end of a run. */
const totalOf = (specs) => mergeProcessCovs(specs.map((scripts) => ({ result: scripts.map(({ result }) => result) })));

it("keeps each module once, with the counts of all specs", () => {
  const specs = coverageOfSpecs();
  const merger = new CoverageMerger();
  for (const v8Coverage of [...specs, undefined]) merger.onTestResult({}, { v8Coverage });
  expect(specs.map((scripts) => scripts.map(({ result }) => result.url))).toEqual([["a.ts"], ["b.ts"], []]);
  expect(totalOf(specs)).toEqual(totalOf(coverageOfSpecs()));
});
