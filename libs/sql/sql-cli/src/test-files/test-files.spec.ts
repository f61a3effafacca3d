import { readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readTestFile, runQueryCase, runTestFiles } from "./index";
import { inDialect } from "./run-test-files";

describe.each(readdirSync(join(__dirname, "testdata")))("%s", (file) => {
  for (const written of readTestFile(readFileSync(join(__dirname, "testdata", file), "utf8"))) {
    const { name, body } = inDialect(written, "ksql");
    const distributed = new Map([["distributed", true], ...body]);
    it(name, () => expect(runQueryCase(distributed)).resolves.toBeUndefined());
  }
});

const output = { topic: "T", key: "a", value: { N: 1 }, timestamp: 5, window: { start: 0, end: 1000, type: "time" } };
const passing = {
  name: "counts",
  statements: [
    "CREATE STREAM s (k STRING KEY, v INT) WITH (kafka_topic='s', value_format='JSON');",
    "CREATE TABLE t AS SELECT k, COUNT(*) n FROM s WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY k;",
  ],
  inputs: [{ topic: "s", key: "a", value: {}, timestamp: 5 }],
  outputs: [output],
};
const fileOf = (...changes: object[]) =>
  JSON.stringify({ tests: changes.map((change) => ({ ...passing, ...change })) });

it.each([
  ['key is "a", but "b" was expected', { outputs: [{ ...output, key: "b" }] }],
  ["value.N is 1, but 2 was expected", { outputs: [{ ...output, value: { n: 2 } }] }],
  ["value has the unexpected field N", { outputs: [{ ...output, value: {} }] }],
  ["the timestamp is 5, but 6 was expected", { outputs: [{ ...output, timestamp: 6 }] }],
  ["the window is 0 to 1000, but none was expected", { outputs: [{ ...output, window: undefined }] }],
  ["the list of headers is []", { outputs: [{ ...output, headers: [{ KEY: "h" }] }] }],
  ["has 1 records, but 2 were expected", { outputs: [output, output] }],
  ["only 0 were expected", { outputs: [] }],
  ["No stream or table has the topic t", { outputs: [{ ...output, topic: "t" }] }],
  ["failed to decode the record", { inputs: [{ topic: "s", key: "a", value: "no object" }] }],
  [
    "The processing log begins with",
    {
      inputs: [{ topic: "s", key: "a", value: "no object" }],
      properties: { "ksql.fail.on.deserialization.error": false },
    },
  ],
  [
    "`N` BIGINT, but `K` STRING KEY, `N` INTEGER",
    { post: { sources: [{ name: "T", schema: "K STRING KEY, N INT" }] } },
  ],
  ["matches the blacklist", { post: { topics: { blacklist: ".*-changelog" } } }],
  ["An error was expected", { expectedException: {} }],
  [
    'An error with "no such text" was expected, but it is: line 1',
    { statements: ["DROP STREAM s;"], expectedError: "no such text" },
  ],
  [
    "With several partitions and restarts, topic T has",
    {
      statements: [passing.statements[0], "CREATE STREAM t AS SELECT k, ROWPARTITION n FROM s;"],
      outputs: [{ topic: "T", key: "a", value: { N: 0 } }],
      distributed: true,
    },
  ],
  ['"inputs" must be a list', { inputs: 1, expectedException: {} }],
])("reports: %s", async (message, change) => {
  await expect(runQueryCase(readTestFile(fileOf(change))[0]!.body)).rejects.toThrow(message);
});

it("runs a folder, and counts an unreadable file as a failure", async () => {
  const folder = await mkdtemp(join(tmpdir(), "moldau-sql-test-"));
  try {
    const relaxed = fileOf({ format: ["A", "B"] }, { outputs: [] }).replace(/]}$/, ',\r\n]} // a "comment');
    await writeFile(join(folder, "a.json"), `\uFEFF${relaxed}`);
    await writeFile(join(folder, "b.json"), "{");
    await writeFile(join(folder, "c.json"), `\uFEFF${fileOf({})}`, "utf16le");
    const lines: string[] = [];
    await runTestFiles([folder], { print: (line) => lines.push(line.split("\n")[0]!) });
    expect(lines).toEqual([
      `FAILED ${join(folder, "a.json")}: counts`,
      `FAILED ${join(folder, "b.json")}`,
      "3 passed, 2 failed",
    ]);
  } finally {
    await rm(folder, { recursive: true });
  }
});

it("runs no further case after an interruption", async () => {
  const interruption = new AbortController();
  const runCase = jest.fn(() => void setImmediate(() => interruption.abort()));
  const run = runTestFiles([join(__dirname, "testdata")], { print() {}, runCase, signal: interruption.signal });
  await expect(run).rejects.toMatchObject({ name: "AbortError" });
  expect(runCase).toHaveBeenCalledTimes(1);
});
