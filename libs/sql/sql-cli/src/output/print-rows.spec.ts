import { Readable } from "node:stream";
import type { Session } from "@moldau/admin-kit";
import { parseStatement, type Query } from "@moldau/sql";
import { printRows } from "./print-rows";

const HEADER = '{"header":{"schema":"`K` STRING KEY, `N` DECIMAL(22, 2)"}}';
const row = (columns: string, more = "") => `{"row":{"columns":[${columns}]${more}}}`;

async function print(lines: string[], { format = "table", isTerminal = false } = {}): Promise<string> {
  let text = "";
  const write = (chunk: string) => Promise.resolve(void (text += chunk));
  const session = {
    terminal: { output: { isTerminal, write }, notes: { write } },
    settings: () => ({ output: format }),
    note: () => Promise.resolve(),
  } as unknown as Session;
  const response = { keyColumns: [0], batches: Readable.from([[HEADER, ...lines]]) };
  await printRows(response, parseStatement("SELECT * FROM t") as Query, session).catch(
    ({ message }: Error) => (text += `failed: ${message}`),
  );
  return text;
}

it("aligns numbers, and escapes control characters", async () => {
  expect(await print([row('"a\\u001b",1.50'), row('"b",null')])).toBe("K           N\na\\u001b  1.50\nb        null\n");
});

it("keeps all digits in JSON, and marks deletions", async () => {
  const lines = [row('"a",12345678901234567890.10'), row('"a",null', ',"tombstone":true')];
  expect(await print(lines, { format: "json" })).toBe(
    '{"K":"a","N":12345678901234567890.10}\n{"K":"a","N":null,"@tombstone":true}\n',
  );
});

it("prints the rows before an error", async () => {
  expect(await print([row('"a",1'), '{"errorMessage":{"message":"too large"}}'])).toBe("K  N\na  1\nfailed: too large");
});

it("prints a warning after the rows", async () => {
  expect(await print([row('"a",1'), '{"warning":"skipped"}'])).toBe("K  N\na  1\nwarning: skipped\n");
});

it("redraws a table on a terminal, with the last row of each key", async () => {
  const lines = [row('"a",1'), row('"b",2'), row('"c",3'), row('"a",4'), row('"b",null', ',"tombstone":true')];
  const text = await print(lines, { isTerminal: true });
  expect(text.split("\x1b[?7l").at(-1)).toBe("K  N\na  4\nc  3\n5 changes\n\x1b[?7h");
});
