import { withRepartitionTopics } from "./partition-counts";
import { checkStateFit, type ClusterState } from "./state-fit";
import { readFacts, readManifest, type StoreEntry, withFacts } from "./store-manifest";

describe("partitions of repartition topics", () => {
  const plan = (copartitionGroups: string[][]) => ({
    repartitionTopics: [
      { name: "second", configs: {} },
      { name: "first", configs: {} },
    ],
    subtopologies: [
      { sourceTopics: ["a", "b"], sinkTopics: ["first"] },
      { sourceTopics: ["first"], sinkTopics: ["second"] },
    ],
    copartitionGroups,
  });
  const sources = new Map(Object.entries({ a: 2, b: 5, c: 3 }));

  test("follow the largest upstream topic, unless a join partner decides", () => {
    expect(Object.fromEntries(withRepartitionTopics(plan([]), sources))).toMatchObject({ first: 5, second: 5 });
    expect(Object.fromEntries(withRepartitionTopics(plan([["second", "c"]]), sources))).toMatchObject({
      first: 5,
      second: 3,
    });
  });

  test("inputs that differ are named", () => {
    expect(() => withRepartitionTopics(plan([["a", "c"]]), sources)).toThrow("a has 2, c has 3");
  });
});

describe("the store manifest", () => {
  const input = { clusterId: "c", topicId: "t", initialPartitions: 2 };
  const sources = [{ nameHash: "n", idHash: "i", partitions: 2 }];
  const withManifest = (metadata: string, stores: StoreEntry[]) =>
    withFacts({ offset: 7, metadata }, { input, writer: 3, stores, sources });
  const entry = { store: "counts", topicId: "id", layout: "window(size=1, duplicates)" };
  // Version 2, the partition time 5, and the processor's entry "n" = 9.
  const metadata = Buffer.from(
    "02" + "0000000000000005" + "00000001" + "000000016e" + "0000000000000009",
    "hex",
  ).toString("base64");

  test("is added to a task's metadata and removed without a trace", () => {
    const extended = withManifest(metadata, [entry]);
    expect(readManifest(extended)).toEqual([entry]);
    expect(readFacts({ offset: 7, metadata: extended })).toEqual({ input, writer: 3, sources, stores: [entry] });
    expect(readFacts({ offset: 8, metadata: extended })).toBeUndefined();
    expect(withFacts({ offset: 7, metadata: extended }, undefined)).toBe(metadata);
  });

  test("stays within the broker's limit, and is absent from foreign metadata", () => {
    expect(withManifest("", Array(500).fill(entry)).length).toBeLessThanOrEqual(4096);
    expect(["", "hello, world, again", "AgAAAAAAAAAFAAAAAf////8="].flatMap(readManifest)).toEqual([]);
  });
});

describe("the fit of state", () => {
  const wanted = [
    { name: "app-new-changelog", partitions: 1, configs: {}, store: { name: "new", layout: "keyValue" } },
  ];
  const state = (more: Partial<ClusterState>): ClusterState => ({
    topics: new Map([["app-old-changelog", { topicId: "id", partitions: 1 }]]),
    manifest: [],
    committedTopics: new Set(["in"]),
    ...more,
  });

  test("without a manifest, an unused changelog beside a new one is taken for a renamed store", () => {
    expect(() => checkStateFit("app", wanted, state({}))).toThrow("does not use app-old-changelog");
    expect(checkStateFit("app", wanted, state({ committedTopics: new Set() }))).toEqual([]);
  });

  test("a store may be removed once its changelog is deleted", () => {
    const manifest = [{ store: "old", topicId: "id", layout: "keyValue" }];
    expect(() => checkStateFit("app", wanted, state({ manifest }))).toThrow("no longer has the logged store old");
    expect(checkStateFit("app", wanted, state({ manifest, topics: new Map() }))).toEqual([]);
  });
});
