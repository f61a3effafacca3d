import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { apis, ApiKey } from "./generated";
import { readRequestHeader } from "./headers";
import { BudgetError } from "./protocol-error";
import { HEADER_BUDGET, MAX_LONG_STRINGS, MAX_TAGS, type ReadBudget } from "./read-budget";
import { Reader } from "./reader";
import { Writer } from "./writer";

const topicId = "AAECAwQFBgcICQoLDA0ODw";
const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));

function encode(apiKey: number, version: number, request: object): Uint8Array {
  const writer = new Writer();
  apis.get(apiKey)!.writeRequest(writer, request, version);
  return writer.toBytes();
}

function budgetOf(apiKey: number): ReadBudget {
  return {
    elements: apis.get(apiKey)!.maxElements,
    memoryBytes: 128 * 2 ** 20,
    tags: MAX_TAGS,
    longStrings: MAX_LONG_STRINGS,
  };
}

/** A compact array of empty strings, as the first field of a request. */
function emptyStrings(count: number): Uint8Array {
  const writer = new Writer();
  writer.compactLength(count);
  return Buffer.concat([writer.toBytes(), Buffer.alloc(count, 1), Buffer.from([0, 0])]);
}

describe("requests of large deployments are well within the budget", () => {
  const partitions = (count: number, make: (index: number) => object) =>
    times(count / 10, (topic) => ({ name: `topic-${topic}`, topicId, partitions: times(10, make) }));
  const cases: [string, number, number, object][] = [
    [
      "Fetch of 100,000 partitions",
      ApiKey.Fetch,
      17,
      { topics: partitions(100_000, (partition) => ({ partition, fetchOffset: 2 ** 40 })) },
    ],
    [
      "ListOffsets of 100,000 partitions",
      ApiKey.ListOffsets,
      9,
      { topics: partitions(100_000, (partitionIndex) => ({ partitionIndex, timestamp: -1 })) },
    ],
    [
      "OffsetCommit of 100,000 partitions",
      ApiKey.OffsetCommit,
      9,
      {
        groupId: "g",
        topics: partitions(100_000, (partitionIndex) => ({ partitionIndex, committedOffset: 2 ** 40 })),
      },
    ],
    ["Metadata of 50,000 topics", ApiKey.Metadata, 12, { topics: times(50_000, (i) => ({ name: `topic-${i}` })) }],
    [
      "SyncGroup with assignments of 5,000 members",
      ApiKey.SyncGroup,
      5,
      { assignments: times(5000, (i) => ({ memberId: `member-${i}`, assignment: Buffer.alloc(2000) })) },
    ],
    [
      "JoinGroup with 10 MB of metadata",
      ApiKey.JoinGroup,
      9,
      { groupId: "g", protocols: times(5, (i) => ({ name: `assignor-${i}`, metadata: Buffer.alloc(2_000_000) })) },
    ],
  ];

  it.each(cases)("%s", (_, apiKey, version, request) => {
    const budget = budgetOf(apiKey);
    const reader = new Reader(encode(apiKey, version, request), 0, budget);
    apis.get(apiKey)!.readRequest(reader, version);
    expect(reader.remaining).toBe(0);
    expect(reader.elements * 3).toBeLessThan(budget.elements);
    expect(reader.memoryBytes * 3).toBeLessThan(budget.memoryBytes);
  });
});

it("accepts a hundred strings that V8 hashes by their length alone, and none longer than Kafka writes", () => {
  const names = (count: number, length: number): Uint8Array =>
    encode(ApiKey.Metadata, 12, { topics: times(count, (i) => ({ name: String(i).padStart(length, "x") })) });
  const read = (bytes: Uint8Array) =>
    apis.get(ApiKey.Metadata)!.readRequest(new Reader(bytes, 0, budgetOf(ApiKey.Metadata)), 12);
  read(names(MAX_LONG_STRINGS, 32_767));
  read(names(1000, 16_383));
  expect(() => read(names(MAX_LONG_STRINGS + 1, 16_384))).toThrow(BudgetError);
  const compact = new Writer();
  compact.uvarint(32_769);
  expect(() => new Reader(Buffer.concat([compact.toBytes(), Buffer.alloc(32_768)])).compactString()).toThrow(
    "string of 32768 bytes, at most 32767 may be",
  );
});

it("refuses an array of empty strings before creating any of them", () => {
  const reader = new Reader(emptyStrings(12_000_000), 0, budgetOf(ApiKey.DescribeGroups));
  const read = () => apis.get(ApiKey.DescribeGroups)!.readRequest(reader, 5);
  expect(read).toThrow(BudgetError);
  expect(reader.remaining).toBe(12_000_002);
});

it("counts the elements of nested arrays together", () => {
  const groups = times(100, (i) => ({
    groupId: `${i}`,
    topics: [{ name: "t", partitionIndexes: times(100, () => 0) }],
  }));
  const read = (elements: number) => () => {
    const reader = new Reader(encode(ApiKey.OffsetFetch, 8, { groups }), 0, {
      ...budgetOf(ApiKey.OffsetFetch),
      elements,
    });
    apis.get(ApiKey.OffsetFetch)!.readRequest(reader, 8);
  };
  expect(read(100 + 100 + 10_000)).not.toThrow();
  expect(read(100 + 100 + 9_999)).toThrow("OffsetFetchRequest: 10200 elements, at most 10199 may be in one message");
});

it("refuses a message that needs too much memory", () => {
  const reader = new Reader(emptyStrings(10_000), 0, { ...budgetOf(ApiKey.DescribeGroups), memoryBytes: 100_000 });
  expect(() => apis.get(ApiKey.DescribeGroups)!.readRequest(reader, 5)).toThrow(/would take \d+ bytes of memory/);
});

describe("unknown tagged fields", () => {
  const tags = (count: number) => times(count, (i) => ({ tag: 1000 + i, data: new Uint8Array(0) }));

  it("in a header have the same limit as in Apache Kafka", () => {
    const header = (count: number) => {
      const writer = new Writer();
      writer.int16(ApiKey.ApiVersions);
      writer.int16(3);
      writer.int32(1);
      writer.nullableString("client");
      writer.unknownTags(tags(count));
      return new Reader(writer.toBytes(), 0, HEADER_BUDGET);
    };
    expect(readRequestHeader(header(MAX_TAGS)).unknownTags).toHaveLength(MAX_TAGS);
    expect(() => readRequestHeader(header(MAX_TAGS + 1))).toThrow(
      "RequestHeader: 10001 tagged fields in one structure, at most 10000 may be",
    );
  });

  it("in a request count as elements", () => {
    const read = (count: number) => () => {
      const request = { clientSoftwareName: "a", clientSoftwareVersion: "1", unknownTags: tags(count) };
      const reader = new Reader(encode(ApiKey.ApiVersions, 3, request), 0, budgetOf(ApiKey.ApiVersions));
      apis.get(ApiKey.ApiVersions)!.readRequest(reader, 3);
    };
    expect(read(100)).not.toThrow();
    expect(read(101)).toThrow("ApiVersionsRequest: 101 elements, at most 100 may be in one message");
  });

  it("count beside known ones too", () => {
    const request = { topics: [], unknownTags: tags(200) };
    const reader = new Reader(encode(ApiKey.Fetch, 17, request), 0, { ...budgetOf(ApiKey.Fetch), elements: 199 });
    expect(() => apis.get(ApiKey.Fetch)!.readRequest(reader, 17)).toThrow(BudgetError);
  });
});

describe("the estimate of memory", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const heap = (): number => {
    collect();
    return process.memoryUsage().heapUsed;
  };
  const short = (i: number) => String.fromCharCode(97 + (i % 26), 97 + ((i >> 4) % 26));
  /** The most objects with the fewest bytes. */
  const cases: [string, number, number, object][] = [
    ["strings", ApiKey.DescribeGroups, 5, { groups: times(20_000, short) }],
    ["tagged fields", ApiKey.Fetch, 17, { unknownTags: times(9_000, (i) => ({ tag: 9 + i, data: Buffer.of(1) })) }],
    [
      "partitions",
      ApiKey.Fetch,
      17,
      { topics: [{ topicId, partitions: times(20_000, () => ({ fetchOffset: 2 ** 40 })) }] },
    ],
    [
      "arrays of one element",
      ApiKey.OffsetFetch,
      8,
      { groups: [{ topics: times(20_000, (i) => ({ name: short(i), partitionIndexes: [i] })) }] },
    ],
    [
      "bytes",
      ApiKey.SyncGroup,
      5,
      { assignments: times(20_000, (i) => ({ memberId: short(i), assignment: Buffer.of(1) })) },
    ],
  ];

  it.each(cases)("is not below the actual growth of the heap: %s", (_, apiKey, version, request) => {
    const bytes = encode(apiKey, version, request);
    const read = () => {
      const reader = new Reader(bytes);
      return { reader, message: apis.get(apiKey)!.readRequest(reader, version) };
    };
    const grown: number[] = [];
    let estimate = 0;
    // The median, since a collection now and then also frees what earlier tests left.
    const messages = [];
    for (let before = heap(); grown.length < 5; before += grown.at(-1)!) {
      const { reader, message } = read();
      messages.push(message);
      grown.push(heap() - before);
      estimate = reader.memoryBytes;
    }
    expect(messages).not.toContain(undefined);
    const median = grown.sort((a, b) => a - b)[2]!;
    expect(median).toBeGreaterThan(estimate / 4);
    expect(median).toBeLessThan(estimate);
  });
});
