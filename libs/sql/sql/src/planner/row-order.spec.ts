import { RowOrder } from "./row-order";

const KEYS = 30_000;

it.each([
  [2, { partition: 1, timestampMs: 0 }, 1],
  [2, { partition: 0, timestampMs: 0 }, 1],
  [2, { partition: 1, timestampMs: KEYS }, 0],
  [1, { partition: 0, timestampMs: 0 }, 0],
])("with %d partitions, a forgotten key at %j causes %d warnings", (partitions, position, count) => {
  const log = jest.fn();
  const order = new RowOrder({ topic: "t" }, log);
  for (let key = 1; key < KEYS; key++) order.check(key, { partition: key % partitions, timestampMs: key });
  expect(log).not.toHaveBeenCalled();
  order.check(1 + position.partition, position);
  expect(log).toHaveBeenCalledTimes(count);
});
