import { startCluster } from "moldau/testkit";
import { expect, test } from "vitest";
import { firstConsumer } from "./first-consumer.cjs";

test("a group reads what was written, and its client logs no error", { timeout: 60_000 }, async () => {
  expect(await firstConsumer(startCluster)).toEqual({ value: "paid", errors: [] });
});
