import type { PipelineStage } from "@moldau/console-api";
import { selectStages, STAGES_MAX } from "./select-stages";

function stage(kind: PipelineStage["kind"], name: string, more: Partial<PipelineStage> = {}): PipelineStage {
  const lists = { reads: [], writes: [], internalTopics: [], internalGroups: [] };
  const figures = { rate: 0, lagSeconds: null, errors: null };
  return { id: `${kind}:${name}`, kind, name, detail: "", state: "ok", problem: null, ...figures, ...lists, ...more };
}

const names = Array.from({ length: 5_000 }, (_, i) => `t${i}`);
const topics = names.map((name) => stage("topic", name));

it("narrows to what lies before and after a topic, also in a cycle", () => {
  const all = [
    ...topics,
    stage("service", "rest-proxy", { reads: ["t9"], writes: ["t0", "t8"] }),
    stage("query", "q", { reads: ["t0"], writes: ["t1"] }),
    stage("group", "beside", { reads: ["t0"] }),
    stage("streams", "loop", { reads: ["t1", "t2"], writes: ["t2"] }),
  ];
  expect(selectStages(all, { topic: "t1" }).stages.map(({ name }) => name)).toEqual([
    "q",
    "rest-proxy",
    "loop",
    "t0",
    "t1",
    "t2",
  ]);
  expect(selectStages(all, {})).toMatchObject({ total: 9, unusedTopics: 4_995 });
});

it.each([[[]], [[stage("producer", "all", { writes: names })]]])(
  "keeps a stuck stage and its input among thousands (%#)",
  (more) => {
    const groups = names.map((name) =>
      stage("group", name, { reads: [name], state: name === "t4321" ? "stuck" : "ok" }),
    );
    const { stages, total } = selectStages([...topics, ...groups, ...more], {});
    expect(total).toBe(10_000 + more.length);
    expect(stages.length).toBeLessThanOrEqual(STAGES_MAX);
    expect(stages[0]).toMatchObject({ id: "group:t4321", reads: ["t4321"] });
  },
);
