import { compare, differencesOf, explanationOf, unexplained, withMatching } from "./compare";
import { Normaliser } from "./normalise";
import { without } from "./request";

describe("differencesOf", () => {
  it("identifies list elements by name, not by position", () => {
    const apache = {
      topics: [
        { name: "a", errorCode: 0 },
        { name: "b", errorCode: 3 },
      ],
    };
    const moldau = { topics: [{ name: "b", errorCode: 5 }] };
    expect(differencesOf(apache, moldau)).toEqual([
      { path: "topics[a]", apache: { name: "a", errorCode: 0 }, moldau: undefined },
      { path: "topics[b].errorCode", apache: 3, moldau: 5 },
    ]);
  });

  it("keeps duplicate elements apart, and distinguishes null from absent", () => {
    const twice = { partitions: [{ partitionIndex: 0 }, { partitionIndex: 0 }] };
    expect(differencesOf(twice, { partitions: [{ partitionIndex: 0 }] })).toHaveLength(1);
    expect(differencesOf({ records: null }, { records: "" })).toHaveLength(1);
    expect(differencesOf({ records: null }, {})).toHaveLength(1);
  });
});

describe("compare", () => {
  it("finds a step that is missing for one cluster", () => {
    const step = (label: string) => ({ api: "Fetch", version: 4, label, answer: {} });
    const [first, second] = compare([step("a"), step("b")], [step("a")]);
    expect(first!.differences).toEqual([]);
    expect(second!.differences).toHaveLength(1);
  });
});

describe("explanationOf", () => {
  const difference = {
    api: "Produce",
    version: 9,
    label: "again",
    path: "responses[w].errorCode",
    apache: 1,
    moldau: 2,
  };

  it("requires every pattern to match the whole text", () => {
    const reason = "meant";
    expect(explanationOf(difference, [{ api: "Produce", path: "responses.*errorCode", reason }])).toEqual(
      expect.objectContaining({ reason }),
    );
    for (const explanation of [
      { api: "Prod", reason },
      { api: "Produce", path: "errorCode", reason },
      { api: "Produce", versions: [10, 12] as const, reason },
    ]) {
      expect(explanationOf(difference, [explanation])).toBeUndefined();
    }
  });
});

describe("Normaliser", () => {
  it("replaces generated values by names in order of appearance, and keeps unknown ones", () => {
    const normaliser = new Normaliser();
    const seen = [4001, 4000, 4001, -1, 987_654].map(
      (producerId) => (normaliser.plain({ producerId }) as { producerId: unknown }).producerId,
    );
    expect(seen).toEqual(["<producer 1>", "<producer 2>", "<producer 1>", -1, 987_654]);
  });

  it("replaces a topic's id by its name in all answers", () => {
    const normaliser = new Normaliser();
    normaliser.learnTopics({ topics: [{ name: "orders", topicId: "c29tZSBpZCBvZiBhIHRvcA" }] });
    expect(normaliser.plain({ topicId: "c29tZSBpZCBvZiBhIHRvcA" })).toEqual({ topicId: "<id of orders>" });
  });

  it("keeps the order of replicas, but not that of topics", () => {
    const normaliser = new Normaliser();
    expect(normaliser.plain({ replicaNodes: [2, 1], topics: [{ name: "b" }, { name: "a" }] })).toEqual({
      replicaNodes: [2, 1],
      topics: [{ name: "a" }, { name: "b" }],
    });
  });
});

describe("without", () => {
  it("removes a field at any depth, and keeps bytes", () => {
    const records = new Uint8Array([1]);
    expect(without({ a: 1, list: [{ a: 2, records }] }, "a")).toEqual({ list: [{ records }] });
  });
});

describe("a second run of Apache Kafka", () => {
  const run = (...codes: number[]) =>
    codes.map((errorCode, i) => ({ api: "EndTxn", version: 3, label: `request ${i}`, answer: { errorCode } }));

  it("accepts a response that Kafka gave in either run, and no other", () => {
    const ours = run(0, 0, 0, 0);
    const theirs = withMatching({ first: run(51, 0, 51, 51), second: run(0, 51, 48), ours }, []);
    expect(theirs).toEqual(run(0, 0, 51, 51));
    expect(unexplained(theirs, ours, [])).toEqual([2, 3]);
  });
});
