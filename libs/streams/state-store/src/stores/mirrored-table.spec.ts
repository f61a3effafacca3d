import { MemoryStore } from "./memory-store";
import { MirroredTable } from "./mirrored-table";

test.each([
  ["skips the file for most absent keys after a bulk load", [], true],
  ["reads the file if it had entries before", ["earlier"], false],
])("a table %s", (_, earlier: string[], isFiltered) => {
  const [file, value] = [new MemoryStore(), Uint8Array.of(1)];
  for (const key of earlier) file.put(key, value);
  const table = new MirroredTable(file, () => 0);
  const keysOf = (prefix: string) => Array.from({ length: 2000 }, (_, index) => `${prefix}${index}`);
  for (const keys of [keysOf("a"), keysOf("b")]) {
    for (const key of keys) file.put(key, value);
    table.onWritten(keys.map((key) => [key, value]));
  }
  expect([...earlier, ...keysOf("a"), ...keysOf("b")].filter((key) => !table.get(key))).toEqual([]);
  const reads = jest.spyOn(file, "get");
  expect(keysOf("c").filter((key) => table.get(key))).toEqual([]);
  expect(reads.mock.calls.length < 20).toBe(isFiltered);
});
