import { expectationOf } from "./batch";
import { differenceOf, type Written } from "./compare";
import { drawPlan, hasNoOption } from "./plan";

const plans = Array.from({ length: 200 }, (_, index) => drawPlan(index + 1));

it("half of the plans have no option, and all have equal timestamps", () => {
  expect(plans.filter(hasNoOption).length).toBeGreaterThanOrEqual(100);
  for (const rows of plans.map(({ chunks }) => chunks.flat()))
    expect(new Set(rows.map(({ timeMs }) => timeMs)).size).toBeLessThan(rows.length);
});

describe.each(["copy", "aggregate", "onClose", "leftJoin", "lookup", "rollup", "tableJoin", "composed"])(
  "the comparison for %s",
  (word) => {
    const plan = drawPlan(1, `${word} history k11`);
    const pipeline = plan.pipelines.find((each) => JSON.stringify(each).includes(`"${word}"`))!;
    const { form, results } = expectationOf(pipeline, plan);
    const [key, ids] = results[0]!;
    const rest = results.slice(1);
    const foreignId = rest.findLast(([other]) => other !== key)![1][0]!;
    /** Without and with a replay. */
    const accepts = (output: readonly Written[]) =>
      [false, true].map((mayRepeat) => differenceOf(output, pipeline, plan, { mayRepeat }) === undefined);

    it("accepts the model's results", () => expect(accepts(results)).toEqual([true, true]));

    it.each<[string, Written[]]>([
      ["a missing result", rest],
      ["an invented key", [...results, ["invented", ids]]],
      ["an invented value", [...results, [key, [99_999]]]],
      ["the value of another key", [...results, [key, [foreignId]]]],
      ["an altered result", [[key, [...ids, foreignId]], ...rest]],
    ])("rejects %s", (_name, output) => expect(accepts(output)).toEqual([false, false]));

    it("accepts a repeated result only after a replay", () => {
      expect(accepts([...results, [key, form === "table" ? [...ids, ...ids] : ids]])).toEqual([false, true]);
    });
  },
);
