import { setImmediate as nextTurn } from "node:timers/promises";
import { writeAtEndOfTurn } from "./end-of-turn";
import { GatheredRequests } from "./gathered-requests";

function started(...lengths: number[]): number[] {
  const gathered = new GatheredRequests();
  const order: number[] = [];
  for (const [i, length] of lengths.entries()) gathered.add(length, () => order.push(i));
  return order;
}

// The end of a turn is shared by the whole process, and a test can leave work for it.
afterEach(() => nextTurn());

it("starts requests at the end of the turn, in order", async () => {
  const order = started(20_000, 64_000, 20_000);
  expect(order).toEqual([]);
  await nextTurn();
  expect(order).toEqual([0, 1, 2]);
});

it.each([100, 1_000_000])("starts a request of %i bytes at once, behind those that wait", (length) => {
  expect(started(64_000, length, 64_000)).toEqual([0, 1]);
});

it("lets no more than 16 wait", async () => {
  const order = started(...Array<number>(20).fill(64_000));
  expect(order).toHaveLength(16);
  await nextTurn();
  expect(order).toHaveLength(20);
});

it("lets what the requests send leave in the same turn", async () => {
  const write = jest.fn();
  new GatheredRequests().add(64_000, () => writeAtEndOfTurn(write));
  await nextTurn();
  expect(write).toHaveBeenCalledTimes(1);
});
