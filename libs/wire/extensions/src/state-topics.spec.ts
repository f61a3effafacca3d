import { stateTopicsByApplication } from "./state-topics";
import type { WorkloadRecord } from "./workloads";

const assign = (topics: string[], ...records: Partial<WorkloadRecord>[]) =>
  Object.fromEntries(
    [
      ...stateTopicsByApplication(topics, {
        records: records as WorkloadRecord[],
        isGroup: (id) => /^app(-v2)?$/.test(id),
      }),
    ].map(([id = "unknown", names]) => [id, names]),
  );

it("guesses the internal topics of Kafka Streams, including those of foreign-key joins", () => {
  const app = [
    "app-sums-changelog",
    "app-by-key-repartition",
    "app-join-subscription-response-topic",
    "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic",
  ];
  expect(assign([...app, "app-output", "app-v2-sums-changelog", "apple-sums-changelog"])).toEqual({
    app,
    "app-v2": ["app-v2-sums-changelog"],
    unknown: ["apple-sums-changelog"],
  });
});

it("prefers a declaration to the names", () => {
  const [stateTopics, outputs] = [["app-v2-sums-changelog"], ["app-price-changelog"]];
  expect(
    assign([...stateTopics, ...outputs], { kind: "streams", groups: ["app"], inputs: [], outputs, stateTopics }),
  ).toEqual({ app: stateTopics });
});
