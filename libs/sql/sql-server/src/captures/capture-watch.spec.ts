import { CaptureWatch } from "./capture-watch";

type Arguments = ConstructorParameters<typeof CaptureWatch>;

it("warns of a connector that has failed, but not of one whose stage has failed for an incident", async () => {
  const names = ["broken", "truncated"];
  const sources = new Map(names.map((topic) => [topic, { topic, changeFormat: { name: "DEBEZIUM" } }]));
  const admin = {
    describeTopics: () => Promise.resolve([]),
    listTopics: () => Promise.resolve([]),
    topicConfigValues: () => Promise.resolve(new Map()),
    describePipeline: () =>
      Promise.resolve({
        stages: names.map((name) => ({ kind: "connector", name, state: "failed", writes: [name] })),
        findings: [{ id: "workload-failed", check: "connectors", subject: "broken" }],
      }),
  };
  const marks = {
    markOf: () => undefined,
    captureWithPrefixOf: () => undefined,
    search: () => Promise.resolve(),
    close: () => Promise.resolve(),
  };
  const log = jest.fn();
  const store = { admin, state: { catalog: { sources } } };
  const watch = new CaptureWatch(marks as unknown as Arguments[0], store as unknown as Arguments[1], log);
  // The first check awaits only settled promises.
  await new Promise(setImmediate);
  await watch.close();
  expect(log).not.toHaveBeenCalled();
  expect(watch.problemOf("broken")).toContain("the connector broken, which writes broken, has failed");
  expect(watch.problemOf("truncated")).toBeUndefined();
});
