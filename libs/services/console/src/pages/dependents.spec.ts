import { ownerTitle, type PipelineStage } from "@moldau/console-api";
import { dependentsOf } from "./dependents";

const stage = (kind: PipelineStage["kind"], name: string, fields: Partial<PipelineStage>) =>
  ({ kind, name, reads: [], writes: [], internalTopics: [], internalGroups: [], ...fields }) as PipelineStage;

const stages = [
  stage("producer", "app", { writes: ["orders"] }),
  stage("connector", "shop", { writes: ["orders"] }),
  stage("query", "LARGE", { reads: ["orders"], writes: ["large"], internalGroups: ["_moldau-sql-query_1"] }),
  stage("queue", "mails", { reads: ["orders"], writes: ["dlq.mails"] }),
  stage("streams", "totals", { internalTopics: ["totals-changelog"] }),
];

it("names each reader once, and a query by its own name instead of its group's", () => {
  const { readers } = dependentsOf("orders", stages, ["_moldau-sql-query_1", "mails", "billing"]);
  expect(readers.map(ownerTitle)).toEqual(["group billing", "query LARGE", "queue mails"]);
});

it.each([
  ["orders", "writers", ["connector shop", "producer app"]],
  ["large", "writers", ["query LARGE"]],
  ["dlq.mails", "writers", ["queue mails"]],
  ["totals-changelog", "owners", ["streams application totals"]],
] as const)("names for %s its %s", (topic, role, titles) => {
  expect(dependentsOf(topic, stages, [])[role].map(ownerTitle)).toEqual(titles);
});
