import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OutputFormat, Session } from "@moldau/admin-kit";
import type { IncomingRecord } from "@moldau/client";
import { type QueryOptions, runQuery } from "./index";

type Data = string | Uint8Array | null;
type Given =
  | Data
  | (Partial<Pick<IncomingRecord, "partition" | "timestampMs" | "headers">> & { key?: Data; value: Data });
type Topics = Record<string, readonly Given[]>;

const folder = mkdtempSync(join(tmpdir(), "moldau-query-spec-"));
const tempDir = mkdtempSync(join(folder, "temp-[1]-"));
afterEach(() => expect(readdirSync(tempDir)).toEqual([]));
afterAll(() => rmSync(folder, { recursive: true }));

/** Two partitions for each topic, and fetches of 100 records. */
function adminOf(topics: Topics) {
  const bytesOf = (data: Data = null) => (data === null ? null : Buffer.from(data));
  const logOf = ({ topic, partition }: { topic: string; partition: number }) =>
    topics[topic]!.map((given) =>
      given !== null && typeof given === "object" && "value" in given ? given : { value: given },
    )
      .map((given) => ({ topic, partition: 0, timestampMs: 0, headers: [], key: null, ...given }))
      .filter((record) => record.partition === partition)
      .map((record, offset) => ({ ...record, offset, key: bytesOf(record.key), value: bytesOf(record.value) }));
  const offsetOf = (log: readonly { timestampMs: number }[], time: number | string) =>
    typeof time === "number"
      ? log.findIndex(({ timestampMs }) => timestampMs >= time)
      : time === "latest"
        ? log.length
        : 0;
  return {
    describeWorkloads: async () => undefined,
    describeConfigs: async ({ name }: { name: string }) => [
      { name: "cleanup.policy", value: name === "compacted" ? "compact" : "delete" },
    ],
    listTopics: async () => Object.keys(topics).map((name) => ({ name })),
    describeTopics: async () => [{ partitions: [{ partition: 0 }, { partition: 1 }] }],
    listOffsets: async (partitions: { topic: string; partition: number }[], time: number | string) =>
      new Map(partitions.map((at) => [`${at.topic}-${at.partition}`, offsetOf(logOf(at), time)])),
    async readRecords(at: { topic: string; partition: number; offset: number }) {
      const records = logOf(at).slice(at.offset, at.offset + 100);
      return { records, nextOffset: at.offset + records.length };
    },
    close: async () => undefined,
  };
}

async function query(
  topics: Topics,
  sql: string,
  {
    output = "json",
    signal = new AbortController().signal,
    ...options
  }: Partial<QueryOptions> & { output?: OutputFormat; signal?: AbortSignal } = {},
) {
  const printed = { text: "", notes: "" };
  const outputOf = (name: keyof typeof printed) => ({
    gone: new AbortController().signal,
    write: async (chunk: string) => void (printed[name] += chunk),
  });
  const session = {
    exitCode: 0,
    terminal: { env: {}, output: outputOf("text"), notes: outputOf("notes"), interrupted: () => signal },
    settings: () => ({ output, timeoutMs: 10_000 }),
    target: async () => ({ bootstrap: [], properties: new Map() }),
    withAdmin: (run: (admin: unknown) => unknown) => run(adminOf(topics)),
    note: async () => undefined,
  };
  await runQuery(session as unknown as Session, sql, {
    ...{ range: { sinceMs: -Infinity, untilMs: Infinity }, skipsInvalid: false, memoryMb: 128, tempDir },
    startProgress: async () => ({ update() {}, stop() {} }),
    ...options,
  });
  return { ...printed, lines: printed.text.split("\n").slice(0, -1), exitCode: session.exitCode };
}

const rowsOf = async (...args: Parameters<typeof query>) =>
  (await query(...args)).lines.map((line) => Object.values(JSON.parse(line) as object) as unknown[]);

describe("the type of a JSON field", () => {
  // Each is the JSON values of a field, its type, and its first value as text.
  const cases: [string[], string, string | null][] = [
    [["9223372036854775807", "-1"], "BIGINT", "9223372036854775807"],
    [["18446744073709551615", "1"], "DECIMAL(38,0)", "18446744073709551615"],
    [["1", "2.5"], "DOUBLE", "1.0"],
    [["0.10000000000000001"], "DOUBLE", "0.1"],
    [["0.1", "12345678901234567890.123456789012345678", "1e-7"], "DECIMAL(38,18)", "0.100000000000000000"],
    [["12345678901234567890.123456789"], "DECIMAL(38,9)", "12345678901234567890.123456789"],
    [["9007199254740993", "0.5"], "DECIMAL(38,1)", "9007199254740993.0"],
    [['"2026-03-01T10:00:00.123456+02:00"'], "TIMESTAMP WITH TIME ZONE", "2026-03-01 08:00:00.123456+00"],
    [['"2026-03-01T10:00:00.123456789Z"'], "TIMESTAMP_NS", "2026-03-01 10:00:00.123456789"],
    [['"2026-03-01T10:00:00.123456789Z"', '"0001-01-01T00:00:00Z"'], "VARCHAR", "2026-03-01T10:00:00.123456789Z"],
    [['"2026-03-01 10:00:00"', '"2026-03-02"'], "TIMESTAMP", "2026-03-01 10:00:00"],
    [['"2024-02-29"'], "DATE", "2024-02-29"],
    [['"2024-02-29"', '"2026-02-29"'], "VARCHAR", "2024-02-29"],
    [['"a\\u0000\\ud83d\\ude00 \\\\ud800"'], "VARCHAR", "a\0😀 \\ud800"],
    [["null"], "VARCHAR", null],
    [['[{"a":1}]', '[{"b\\"c":true}]', "[]"], 'STRUCT(a BIGINT, "b""c" BOOLEAN)[]', `[{'a': 1, 'b"c': NULL}]`],
    [['{"a":1,"A":2}'], "MAP(VARCHAR, BIGINT)", "{a=1, A=2}"],
    [["{}"], "MAP(VARCHAR, VARCHAR)", "{}"],
    [
      Array.from({ length: 300 }, (_, i) => `{"id-${i}":{"n":${i}}}`),
      "MAP(VARCHAR, STRUCT(n BIGINT))",
      "{id-0={'n': 0}}",
    ],
    [['"a"', "1", "[true]"], "JSON", '"a"'],
  ];

  it("holds all of its values exactly", async () => {
    const t = cases.flatMap(([values], field) => values.map((value) => `{\n"f${field}": ${value}}`));
    const select = cases.map(
      (_, i) => `[any_value(typeof(f${i})), first(f${i} ORDER BY f${i} IS NULL, _offset)::VARCHAR] AS c${i}`,
    );
    const { lines, notes } = await query({ t }, `SELECT ${select.join()} FROM t`);
    expect(Object.values(JSON.parse(lines[0]!) as object)).toEqual(cases.map(([, type, text]) => [type, text]));
    expect(notes).toMatch(
      /^warning: the field f9 of t has times [^\n]*\nwarning: the field f19 of t has values of different types[^\n]*\n$/,
    );
  });

  it("comes from all records, however late the field appears", async () => {
    const t = Array.from({ length: 1000 }, (_, id) => JSON.stringify({ id, refund: [9, 120, 1000][id - 700] }));
    expect(await rowsOf({ t }, "SELECT min(refund), max(refund), count(*) FROM t")).toEqual([[9, 1000, 1000]]);
  });

  it("may be absent from an object beside names that differ only in case", async () => {
    const t = ['{"s":{"a":1},"id":1}', '{"s":{"a":1,"b":2},"ID":1}'];
    expect(await rowsOf({ t }, "SELECT sum(s.a), sum(s.b) FROM t")).toEqual([[2, 2]]);
  });

  it("is a column of its own even if its name is taken", async () => {
    const t = ['{"id":1,"ID":"x","_offset":7,"":{"a":[2]}}', "[3]"];
    const { lines, notes } = await query(
      { t },
      "SELECT * EXCLUDE (_key, _partition, _timestamp, _headers, _tombstone) FROM t",
    );
    expect(lines).toEqual([
      '{"id":1,"ID_1":"x","_offset_1":7,"_1":{"a":[2]},"value":null,"_offset":0}',
      '{"id":null,"ID_1":null,"_offset_1":null,"_1":null,"value":[3],"_offset":1}',
    ]);
    expect(notes).toContain("the field ID of t is the column ID_1");
  });
});

describe("times in unusual forms", () => {
  it("are timestamps, also when they are nested", async () => {
    const times = {
      a: "00:30:00.123456789+01:00",
      b: "00:30+01:00",
      c: "00:30:00+0100",
      d: "00:30:00Z[UTC]",
      e: "00:30:00+01:00",
    };
    const row = Object.fromEntries(Object.entries(times).map(([name, time]) => [name, `2026-03-02T${time}`]));
    const topics = { t: [JSON.stringify({ ...row, list: [row] })] };
    const sql = "SELECT typeof(COLUMNS('^[a-e]$')) = 'VARCHAR', typeof(list[1].a) = 'VARCHAR' AS nested FROM t";
    expect(await rowsOf(topics, sql)).toEqual([Array(6).fill(false)]);
  });
});

describe("a topic", () => {
  it("has the key, position, timestamp and headers of each record, and its tombstones", async () => {
    const headers = ["old", 'é"'].map((text) => ({ name: "trace", value: Buffer.from(text) }));
    const t = [
      { key: "ü", value: "a\\b\n", partition: 1, timestampMs: 1500, headers },
      { key: "k", value: null, timestampMs: -1 },
    ];
    const sql = "SELECT * REPLACE (len(_headers) AS _headers), header(_headers, 'trace') FROM t";
    expect(await rowsOf({ t }, sql)).toEqual([
      [null, "k", 0, 0, null, 0, true, null],
      ["a\\b\n", "ü", 1, 0, "1970-01-01 00:00:01.5+00", 2, false, 'é"'],
    ]);
  });

  it("has binary values and keys if any is not text, and the format that an option names", async () => {
    const t = [{ key: Buffer.from([0, 0, 0, 0, 0, 0, 1, 2]), value: "1" }, { value: Buffer.from([0xff, 0x5c]) }];
    expect(await rowsOf({ t }, "SELECT hex(value), typeof(_key) FROM t")).toEqual([
      ["31", "BLOB"],
      ["FF5C", "BLOB"],
    ]);
    expect(await rowsOf({ t }, "SELECT _key FROM t", { keyFormat: ["t=integer"] })).toEqual([[258], [null]]);
    await expect(query({ t }, "FROM t", { valueFormat: ["text"] })).rejects.toThrow(
      "offset 1 of t-0 cannot be decoded",
    );
    await expect(query({ t }, "FROM t", { valueFormat: ["u=text"] })).rejects.toThrow("reads no such topic");
  });

  it("fails at a record that cannot be decoded, or counts it", async () => {
    const t = ['{"n":1}', "oops", '{"n":2}', '{"n":"\\ud8"}', '{"n":3}', '{"n":4,"n":5}'];
    await expect(query({ t }, "FROM t")).rejects.toThrow(/value at offset 1 of t-0 cannot be decoded.*--skip-invalid/);
    const { lines, notes } = await query({ t }, "SELECT sum(n) AS n FROM t", { skipsInvalid: true });
    expect([lines, notes]).toEqual([
      ['{"n":6}'],
      expect.stringMatching(/^warning: skipped 3 records of t; the first: .* offset 1/),
    ]);
  });

  it("is cut to a time range, in which timestamps need not ascend, and keeps its columns if that is empty", async () => {
    const t = [10, 20, 40, 15, 29, 30].map((timestampMs) => ({ timestampMs, value: `{"n":${timestampMs}}` }));
    expect(await rowsOf({ t }, "SELECT n FROM t", { range: { sinceMs: 20, untilMs: 30 } })).toEqual([[20], [29]]);
    expect(await rowsOf({ t }, "SELECT sum(n) FROM t", { range: { sinceMs: 50, untilMs: 60 } })).toEqual([[null]]);
  });

  it("can be read as its latest values, of any age", async () => {
    const t = [
      ...[
        { key: "a", value: '{"n":1}', timestampMs: 9 },
        { key: "a", value: '{"n":2}', timestampMs: 5 },
      ],
      ...[
        { key: "deleted", value: '{"n":3}' },
        { key: "deleted", value: null },
      ],
      ...[
        { key: "moved", value: '{"n":4}', partition: 1 },
        { key: "moved", value: '{"n":5}', timestampMs: 7 },
      ],
      ...[
        { key: "invalid", value: '{"n":6}' },
        { key: "invalid", value: "{" },
      ],
      ...[{ key: "a", value: '{"n":7}', timestampMs: 100 }, '{"n":8}'],
    ];
    const options = { latest: ["t"], skipsInvalid: true, range: { sinceMs: 50, untilMs: 100 } };
    const { lines, notes } = await query({ t }, "SELECT _key, n FROM t ORDER BY n", options);
    expect(lines).toEqual(['{"_key":"a","n":2}', '{"_key":"moved","n":5}']);
    expect(notes).toContain("skipped 1 record of t without a key");
  });
});

describe("a statement", () => {
  const topics = {
    orders: ['{"n":1}'],
    "shop.orders.v1": ['{"n":2}'],
    "page-views": ['{"n":4}'],
    "a.b.c.d-1": ['{"n":8}'],
    bad: ["{}", "{"],
  };

  it.each([
    ['SELECT n FROM "shop.orders.v1";', 2],
    ["SELECT a.n + b.n + length('é😀') FROM shop.orders.v1 a JOIN page-views b ON true", 8],
    ["SELECT a.n + b.n + len(', a.b.c.d-1') FROM ORDERS a, a.b.c.d-1 b -- FROM bad", 20],
    ["WITH orders AS (SELECT n + 1 AS n FROM orders), bad AS (FROM orders) SELECT n FROM bad WHERE 'FROM bad' > ''", 2],
    [
      "WITH RECURSIVE bad(n) AS (SELECT n FROM orders UNION SELECT n + 1 FROM bad WHERE n < 3) SELECT max(n) FROM bad",
      3,
    ],
    ["SELECT (SELECT max(n) OVER () FROM page-views)", 4],
    ["SELECT count(*) FROM (DESCRIBE orders)", 7],
  ])("reads only its topics: %s", async (sql, result) => {
    expect(await rowsOf(topics, sql)).toEqual([[result]]);
  });

  it.each([
    ["FROM bad, ordres", "topic ordres does not exist, or this user may not see it; did you mean orders?"],
    ["SELECT 1,\n  FROM WHERE", 'syntax error at or near "WHERE" in line 2, column 8'],
    ["FROM page-view", "put it in double quotes"],
    ["SELECT m FROM orders", /^Binder Error: Referenced column "m" not found[^^]*$/],
    ["DROP TABLE orders", "runs one SELECT"],
    ["FROM orders; FROM orders", "runs one SELECT"],
    ["SELECT error('late') FROM orders", "late"],
  ])("fails with the reason: %s", async (sql, message) => {
    await expect(query(topics, sql)).rejects.toThrow(message);
  });

  it("can read a local file, and installs no extension", async () => {
    const path = join(folder, "names.csv");
    writeFileSync(path, "n,name\n1,one\n");
    const sql = `SELECT name, current_setting('autoinstall_known_extensions') FROM orders JOIN '${path}' USING (n)`;
    expect(await rowsOf(topics, sql)).toEqual([["one", false]]);
  });

  it("ends when it is interrupted", async () => {
    const control = new AbortController();
    const startProgress = async () => ({ update: () => control.abort(), stop() {} });
    const sql = "SELECT sum(hash(range)) FROM range(1e15::BIGINT)";
    expect(await query({}, sql, { signal: control.signal, startProgress })).toMatchObject({ text: "", exitCode: 130 });
  });
});

describe("a result", () => {
  const t = ['{"n":9223372036854775807,"s":"a\\u001b,NaN"}', '{"n":2,"s":null}'];

  it.each([
    [
      "table",
      [
        "                  n  s            n_1",
        "9223372036854775807  a\\u001b,NaN  nan",
        "                  2  null         nan",
      ],
    ],
    ["json", ['{"n":9223372036854775807,"s":"a\\u001B,NaN","n_1":"NaN"}', '{"n":2,"s":null,"n_1":"NaN"}']],
    ["yaml", ['- {"n":9223372036854775807,"s":"a\\u001B,NaN","n_1":"NaN"}', '- {"n":2,"s":null,"n_1":"NaN"}']],
  ] as const)("is printed as %s", async (output, lines) => {
    expect((await query({ t }, "SELECT n, s, 'nan'::DOUBLE AS n FROM t", { output })).lines).toEqual(lines);
  });

  it("keeps the digits of a decimal in JSON", async () => {
    const value = '{"a":{"n":12345678901234567890.0123456789}}';
    expect((await query({ t: [value] }, "SELECT a FROM t")).lines).toEqual([value]);
  });

  it("replaces a file only when it is complete", async () => {
    const into = join(folder, "result.csv");
    await query({ t }, "SELECT n, s FROM t", { into, output: "table" });
    await expect(query({ t }, "SELECT n + n FROM t", { into, output: "table" })).rejects.toThrow("Overflow");
    expect(readFileSync(into, "utf8")).toBe('n,s\n9223372036854775807,"a\x1b,NaN"\n2,\n');
    expect(readdirSync(folder).filter((name) => name.startsWith("moldau-query-"))).toEqual([]);
  });

  it("keeps the digits of a sum in Parquet", async () => {
    const into = join(folder, "result.parquet");
    await query({ t }, "SELECT sum(n) AS n FROM t", { into, output: "table" });
    expect((await query({}, `FROM '${into}'`)).lines).toEqual(['{"n":9223372036854775809}']);
  });
});

describe("what producers and connectors write", () => {
  const json = JSON.stringify;

  it.each([
    [["2025-03-01T11:30:05.123456789+01:00", "2025-03-01T10:00:00Z"], "2025-03-01 10:30:05.123456789"],
    [["2025-03-01T11:30+01:00[Europe/Paris]", "2025-03-01 12:00:00+0200"], "2025-03-01 10:30:00+00"],
  ])("orders %j as times, at any depth", async (times, latest) => {
    const t = times.map((time) => json({ a: time, b: [{ c: [time] }] }));
    const { text } = await query({ t }, "SELECT max(a)::VARCHAR AS a, max(b[1].c[1])::VARCHAR AS c FROM t");
    expect(JSON.parse(text)).toEqual({ a: latest, c: latest });
  });

  it("exports 800 sparse fields to Parquet with the default memory", async () => {
    const fields = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`f${index}`, "x"]));
    const t = Array.from({ length: 200 }, (_, id) => json({ payload: { [`e${id % 40}`]: fields } }));
    const into = join(folder, "wide.parquet");
    await query({ t }, "FROM t", { into, memoryMb: 384, output: "table" });
    expect(await rowsOf({}, `SELECT count(payload.e7.f3) FROM '${into}'`)).toEqual([[5]]);
    rmSync(into);
  });

  it("replaces half of a surrogate pair, with a warning", async () => {
    const { text, notes } = await query({ t: [json({ a: "x\ud83d" })] }, "SELECT a FROM t");
    expect([JSON.parse(text), notes]).toEqual([{ a: "x\ufffd" }, expect.stringContaining("U+FFFD")]);
  });

  it("takes JSON keys with different spacing for one key, and warns of its earlier values", async () => {
    const compacted = ['{"id":"a b"}', '{"id": "a b"}', '{"id":"ab"}'].map((key, n) => ({ key, value: json({ n }) }));
    const sql = "SELECT list(n ORDER BY n) AS n FROM compacted";
    expect((await query({ compacted }, sql)).notes).toContain("--latest compacted");
    expect(await query({ compacted }, sql, { latest: ["compacted"] })).toMatchObject({
      text: '{"n":[1,2]}\n',
      notes: "",
    });
  });

  it("reads change events as the table of the database", async () => {
    const id = { field: "id", type: "int32" };
    const fields = [
      id,
      { field: "price", type: "bytes", name: "org.apache.kafka.connect.data.Decimal", parameters: { scale: "2" } },
      { field: "made", type: "int64", name: "io.debezium.time.MicroTimestamp" },
    ];
    const envelope = (members: object[], payload: object) =>
      json({ schema: { type: "struct", fields: members }, payload });
    const event = (op: string, key: number, made = 0) => ({
      key: envelope([id], { id: key }),
      value: envelope(
        [
          { field: "op", type: "string" },
          { field: "after", type: "struct", fields },
        ],
        { op, after: op === "d" ? null : { id: key, price: "BOI=", made } },
      ),
    });
    const t = [event("r", 1), event("c", 2), event("u", 1, 1_000_001), event("d", 2)];
    const { text } = await query({ t }, "SELECT id, price::VARCHAR AS price, made FROM t", {
      valueFormat: ["debezium"],
    });
    expect(JSON.parse(text)).toEqual({ id: 1, price: "12.50", made: "1970-01-01 00:00:01.000001" });
  });
});
