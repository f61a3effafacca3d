import { ALWAYS, noteOf, type RestoredGroup, type RestoredTopic, type TextRecord } from "@moldau/health";
import { type RestoredCluster, reviewWorkloads } from "./review";

type WorkloadRecord = RestoredCluster["records"][number];

type TopicDraft = Partial<RestoredTopic> & { records?: TextRecord[] };

const SOUND = {
  partitions: 1,
  isEmpty: false,
  isCopied: true,
  exact: ALWAYS,
  completeMs: Infinity,
  keepsOffsets: true,
};
const during = (fromMs: number, toMs: number) => ({ exact: { fromMs, toMs } });
const json = (key: string, value: object, timestampMs = 0): TextRecord => ({
  key,
  value: JSON.stringify(value),
  timestampMs,
});

function reading(topic: string, { isAhead = false, metadata = "" } = {}): RestoredGroup {
  return { ...during(10, 20), committedMs: 10, offsets: [{ topic, metadata, isAhead }] };
}

function review(
  topics: Record<string, TopicDraft>,
  groups: Record<string, RestoredGroup> = {},
  declared: Partial<WorkloadRecord>[] = [],
  isTakeover = false,
  isRehearsal = false,
) {
  return reviewWorkloads({
    isTakeover,
    isRehearsal,
    topics: new Map(
      Object.entries(topics).map(([name, draft]) => [
        name,
        { name, isCompacted: "records" in draft, ...SOUND, ...draft },
      ]),
    ),
    groups: new Map(Object.entries(groups)),
    records: declared.map(
      (each) => ({ groups: [each.name], inputs: [], outputs: [], stateTopics: [], ...each }) as WorkloadRecord,
    ),
    async *read(name) {
      yield* topics[name]!.records!;
    },
  });
}

it("skips ids in known and lost contexts, and further ids in each restore", async () => {
  const records = [
    { key: "{", value: "{" },
    json('{"keytype":"SCHEMA","subject":":.eu:a"}', { id: 7, schema: '"int"' }),
  ];
  for (const margin of [100_000, 200_000]) {
    const [note] = (await review({ custom: { records } })).appends.get("custom")!;
    expect(JSON.parse(note!.value!)).toEqual({ highestIds: { "*": margin, ".": margin, ".eu": margin + 7 } });
    records.push(note!);
  }
});

it("skips ids in a declared topic that has no restored schemas", async () => {
  const { appends } = await review({ ids: { records: [] } }, {}, [{ stateTopics: ["ids"], contents: ["schemas"] }]);
  expect([...appends.keys()]).toEqual(["ids"]);
});

it("leaves the topics of users alone", async () => {
  const records = [json("connector-usb", { properties: { pins: 4 } }), json('{"keytype":"rsa"}', {})];
  expect([...(await review({ parts: { records }, _schemas: { records: [] } })).appends.keys()]).toEqual(["_schemas"]);
});

describe("an application", () => {
  it.each([
    ["is of one moment", during(5, 10), {}, false],
    ["has older state", during(5, 9), {}, true],
    ["has newer state", during(21, 30), {}, true],
    ["has processed lost input", {}, { isAhead: true }, true],
  ])("that %s", async (_, changelog, input, isStopped) => {
    const { markers } = await review(
      { "shop-v2-sums-changelog": changelog },
      { shop: reading("in"), "shop-v2": reading("in", input) },
    );
    expect(markers).toEqual(isStopped ? ["shop-v2-stopped-by-restore"] : []);
  });

  it.each([
    ["in", { isStopped: true, repair: expect.stringContaining("--input-topics in`") as string }],
    ["shop-other-repartition", { isStopped: false }],
  ])("whose offsets in %s were not saved", async (topic, expected) => {
    const group = { ...reading("shop-by-item-repartition"), omittedTopics: [topic] };
    expect((await review({ "shop-sums-changelog": {} }, { shop: group })).workloads).toMatchObject([expected]);
  });

  it("with a record is judged by its own outputs, unless it chooses them at run time", async () => {
    const markersOf = async (record: Partial<WorkloadRecord>) =>
      (
        await review({ out: {}, other: { completeMs: 0 } }, { copy: reading("in") }, [
          { kind: "streams", name: "copy", ...record },
        ])
      ).markers;
    expect(await markersOf({ outputs: ["out"] })).toEqual([]);
    expect(await markersOf({ outputs: ["other"] })).toHaveLength(1);
    expect(await markersOf({ outputs: ["out"], isPartial: true })).toHaveLength(1);
  });

  it("without state is stopped only if its output may be missing", async () => {
    const groups = { copy: reading("in", { metadata: "Av//////////" }), plain: reading("in") };
    expect((await review({ in: { completeMs: 0 }, out: { completeMs: 10 } }, groups)).markers).toEqual([]);
    expect((await review({ out: { completeMs: 9 } }, groups)).markers).toEqual(["copy-stopped-by-restore"]);
  });
});

describe("a connector", () => {
  const offsets = [10, 20].map((timestampMs) => ({
    key: `["it's",{"file":"a"}]`,
    value: `{"lsn":90071992547409${timestampMs}1}`,
    timestampMs,
  }));

  async function noteFor(config: object, lines: TopicDraft): Promise<string> {
    const records = [json("connector-it's", { properties: { "connector.class": "Any", ...config } })];
    const { workloads, appends } = await review({
      configs: { records },
      offsets: { records: offsets },
      lines,
      other: { completeMs: 0 },
    });
    expect(appends.get("configs")![0]).toEqual({ key: "target-state-it's", value: expect.stringContaining("STOPPED") });
    return noteOf(workloads[0]!);
  }

  it("of any class is checked if its record says that its target has offsets", async () => {
    const records = [json("connector-own", { properties: { "connector.class": "Own", topics: "lines" } })];
    const { workloads } = await review({ configs: { records }, lines: { keepsOffsets: false } }, {}, [
      { kind: "connect", name: "g", stateTopics: ["configs"] },
      { kind: "connector", name: "own", service: "g", offsetsTarget: "ledger" },
    ]);
    expect(workloads[0]!.repair).toContain("configure a new ledger");
  });

  it.each([
    [{ topic: "lines" }, { completeMs: 20 }, "is stopped. To resume it, run `moldau connect resume 'it'\\''s'`"],
    [{ topic: "lines" }, { completeMs: 19 }, '{"partition":{"file":"a"},"offset":{"lsn":90071992547409101}}'],
    [{ topic: "lines" }, { completeMs: 9 }, "--reset"],
    [{ topic: "lines", transforms: "route" }, {}, "ahead of other"],
    [{ topics: "lines" }, { keepsOffsets: false }, "is stopped. "],
    [{ topics: "lines", "connector.class": "S3SinkConnector" }, {}, "is stopped. "],
    [{ "topics.regex": "l.*", "connector.class": "S3SinkConnector" }, { keepsOffsets: false }, "a new topics.dir"],
  ])("with %j and a topic with %j", async (config, lines, text) =>
    expect(await noteFor(config, lines)).toContain(text),
  );
});

it("a failover lets a capture repair itself, and does not vouch for another connector's replication slot", async () => {
  const connector = (name: string, more = {}) =>
    json(`connector-${name}`, {
      properties: { "connector.class": "PostgresConnector", "topic.prefix": name, ...more },
    });
  const topics = {
    "_moldau-connect-configs": { records: [connector("shop", { capture: "true" }), connector("plain")] },
    "_moldau-connect-offsets": { records: [json('["shop",{"server":"shop"}]', { lsn: 9 }, 20)] },
    "shop.public.orders": { completeMs: 10 },
  };
  const { workloads, notes, appends } = await review(topics, {}, [], true);
  expect(noteOf(workloads[0]!)).toMatch(/^The connector shop continues/);
  expect(notes).toEqual([expect.stringContaining("moldau capture adopt plain")]);
  expect(appends.size).toBe(0);
});

it("a rehearsal stops every connector, also a capture", async () => {
  const properties = { "connector.class": "PostgresConnector", "topic.prefix": "shop", capture: "true" };
  const records = [
    json("connector-shop", { properties }),
    json("connector-sink", { properties: { "connector.class": "Any", topics: "a" } }),
  ];
  const { workloads, appends } = await review({ "_moldau-connect-configs": { records } }, {}, [], true, true);
  expect(workloads.map(noteOf)).toEqual([
    expect.stringContaining("shop is stopped. "),
    expect.stringContaining("sink is stopped. "),
  ]);
  expect(appends.size).toBe(1);
});
