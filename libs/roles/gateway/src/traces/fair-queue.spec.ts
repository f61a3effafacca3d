import { FairQueue } from "./fair-queue";

it("has places and the next turn for a light flow while a heavy one is full", () => {
  const queue = new FairQueue<string>(100);
  const add = (name: string, count: number) => {
    const granted = queue.reserve(name, count);
    for (let i = 0; i < granted; i++) queue.push(name, `${name} ${i}`);
    return granted;
  };
  expect([add("heavy", 500), add("heavy", 1), add("light", 2)]).toEqual([100, 0, 2]);
  expect(queue.take(5)).toEqual(["heavy 0", "light 0", "heavy 1", "light 1", "heavy 2"]);
  expect(queue.take(500)).toHaveLength(97);
  expect(add("heavy", 500)).toBe(100);
});
