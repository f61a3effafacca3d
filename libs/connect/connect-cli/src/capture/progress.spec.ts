import type { Session } from "@moldau/admin-kit";
import { Progress, type TableProgress } from "./progress";

const tablesWith = (done: number): TableProgress[] =>
  Array.from({ length: 300 }, (_, index) => ({
    name: `public.t${index}`,
    state: index < done ? "in sync" : "snapshotting",
    rows: index === done ? 1000 : undefined,
    isDone: index < done,
  }));

async function outputOf({ isTerminal }: { isTerminal: boolean }): Promise<string[]> {
  const written: string[] = [];
  const write = (text: string) => void written.push(text);
  let nowMs = 0;
  const notes = { write, isTerminal, stream: { write, columns: 60, rows: 10 } };
  const progress = new Progress({ terminal: { notes, nowMs: () => (nowMs += 50) } } as unknown as Session);
  for (let done = 0; done < 300; done += isTerminal ? 100 : 1) await progress.show(tablesWith(done));
  return written;
}

test("a log gets a summary from time to time, however many tables there are", async () => {
  const lines = await outputOf({ isTerminal: false });
  expect(lines[0]).toBe("300 tables: 300 snapshotting; public.t0: 1,000 rows\n");
  expect(lines.length).toBeLessThan(5);
});

test("a terminal gets one table that fits on its screen, and replaces the previous one", async () => {
  const [erasure, table] = (await outputOf({ isTerminal: true })).slice(-2);
  const lines = table!.trimEnd().split("\n");
  expect(erasure).toBe(`\x1b[${lines.length}A\x1b[J`);
  expect(lines.length).toBeLessThan(10);
  expect(lines[1]).toMatch(/^public\.t200 +snapshotting +1,?000/);
  expect(lines.at(-1)).toBe("300 tables: 200 in sync, 100 snapshotting");
});
