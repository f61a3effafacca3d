const { startCluster } = require("moldau/testkit");
const { firstConsumer } = require("./first-consumer.cjs");

test("a group reads what was written, and its client logs no error", async () => {
  expect(await firstConsumer(startCluster)).toEqual({ value: "paid", errors: [] });
}, 60_000);
