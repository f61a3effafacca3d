import { FileRange } from "@moldau/base";
import { ResponseMemory } from "./response-memory";

const MB = 1024 * 1024;

it("gives smaller shares the more is in use, frees them, and does not count reads that the caller keeps", () => {
  const memory = new ResponseMemory();
  let released = 0;
  const read = (sizeBytes: number) => ({ sizeBytes, release: () => void released++ });
  const lent: (() => void)[] = [];
  const call = { lend: (giveBack: () => void) => void lent.push(giveBack) };
  expect(memory.share()).toBe(12 * MB);
  memory.lend({}, read(40 * MB));
  expect(memory.lentBytes).toBe(0);
  memory.lend(call, read(40 * MB));
  expect(memory.share()).toBe(2 * MB);
  memory.lend(call, read(40 * MB));
  expect([memory.lentBytes, memory.share()]).toEqual([80 * MB, 64 * 1024]);
  for (const giveBack of lent.splice(0)) giveBack();
  expect([memory.lentBytes, memory.share(), released]).toEqual([0, 12 * MB, 2]);
  memory.lend(call, { ...read(40 * MB), inFile: new FileRange(1, 0, 40 * MB) });
  expect(memory.lentBytes).toBe(0);
  lent[0]!();
  expect(released).toBe(3);
});

it("gives no larger share under a higher limit, and releases held bytes once", () => {
  const memory = new ResponseMemory(128 * MB);
  const release = memory.hold(MB);
  expect(memory.share()).toBe(12 * MB);
  release();
  release();
  expect(memory.lentBytes).toBe(0);
});
