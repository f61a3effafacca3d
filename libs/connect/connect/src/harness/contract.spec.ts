import { DataError, RetriableError } from "../errors";
import { defineSink } from "../plugins/sink";
import { defineSource } from "../plugins/source";
import type { ContractChecks, ContractRow } from "./contract";
import { sinkContract } from "./sink-contract";
import { sourceContract } from "./source-contract";

let rows: ContractRow[];
let isDown = false;
const system = {
  async open() {
    rows = [];
    return { rows: async () => rows, write: async (added: readonly ContractRow[]) => rows.push(...added) };
  },
  async outage() {
    isDown = true;
    return async () => (isDown = false);
  },
};

async function failuresOf(checks: ContractChecks): Promise<string[]> {
  const failures: string[] = [];
  for (const [name, check] of Object.entries(checks)) await check().catch(() => failures.push(name));
  return failures;
}

it.each([
  ["no fault", []],
  ["blames the data", ["outage"]],
  ["cuts text", ["oversized"]],
  ["drops bad records", ["rejection"]],
  ["commits its buffer", ["restart", "rebalance"]],
])("a sink: %s", async (fault, expected) => {
  const sink = defineSink({
    name: "Sink",
    config: {},
    start({ reject }) {
      const buffer: ContractRow[] = [];
      let end = 0;
      return {
        put(records) {
          if (isDown) throw new (fault === "blames the data" ? DataError : RetriableError)("down");
          for (const record of records) {
            const row = record.value as ContractRow | null;
            if (row) buffer.push(fault === "cuts text" ? { ...row, text: row.text.slice(0, 255) } : row);
            else if (fault !== "drops bad records") reject(record, new DataError("null"));
            end = record.offset + 1;
          }
        },
        flush({ isFinal }) {
          if (isFinal) rows.push(...buffer.splice(0));
          return isFinal || fault === "commits its buffer" ? [{ topic: "t", partition: 0, offset: end }] : [];
        },
        revoked: () => void buffer.splice(0),
      };
    },
  });
  expect(await failuresOf(sinkContract(sink, { ...system, badRecord: { value: null } }))).toEqual(expected);
});

it.each([
  ["no fault", 1, []],
  ["skips a row after its offset", 2, ["restart", "rebalance", "outage"]],
  ["ignores its offset", -Infinity, ["restart", "rebalance", "outage"]],
])("a source: %s", async (_fault, step, expected) => {
  const source = defineSource({
    name: "Source",
    config: {},
    async *read(context) {
      for (let index = Number(context.offset()?.next ?? 0); index < rows.length; index++) {
        yield { topic: "t", value: { ...rows[index] }, sourceOffset: { next: Math.max(0, index + step) } };
        if (isDown) throw new Error("down");
      }
    },
  });
  expect(
    await failuresOf(sourceContract(source, { ...system, rowOf: ({ value }) => value as unknown as ContractRow })),
  ).toEqual(expected);
});
