// Tests the topology without a broker: npx tsx --test topology.test.ts
import assert from "node:assert/strict";
import { test } from "node:test";
import { Serdes, TopologyTestDriver } from "moldau/streams";
import { serdes } from "./records.js";
import { buildTopology, DEAD_LETTER_TOPIC, MINUTE_MS } from "./topology.js";

const tea = { customerId: "c1", item: "tea", amountCents: 450 };
const accepted = { cardId: "card-1", status: "accepted" } as const;
const declined = { cardId: "card-1", status: "declined" } as const;
const text = { key: Serdes.string, value: Serdes.string };

function setUp() {
  const driver = new TopologyTestDriver(buildTopology(), { deadLetterTopic: DEAD_LETTER_TOPIC });
  return {
    driver,
    orders: driver.createInputTopic("orders", serdes.orders),
    payments: driver.createInputTopic("payments", serdes.payments),
    customers: driver.createInputTopic("customers", serdes.customers),
    paid: driver.createOutputTopic("paid-orders", serdes.paidOrders),
    unpaid: driver.createOutputTopic("unpaid-orders", serdes.orders),
    alerts: driver.createOutputTopic("fraud-alerts", serdes.fraudAlerts),
  };
}

test("a paid order gets the name of its customer", () => {
  const { customers, orders, payments, paid } = setUp();
  customers.pipeInput("c1", { name: "Ada" }, 0);
  orders.pipeInput("o1", tea, 0);
  assert.ok(paid.isEmpty());
  payments.pipeInput("o1", accepted, MINUTE_MS);
  assert.deepEqual(paid.readKeyValuesToList(), [["o1", { orderId: "o1", ...tea, customerName: "Ada" }]]);
});

test("a payment may arrive before its order, and the customer may be unknown", () => {
  const { orders, payments, paid } = setUp();
  payments.pipeInput("o1", accepted, MINUTE_MS);
  orders.pipeInput("o1", tea, 0);
  assert.deepEqual(paid.readValuesToList(), [{ orderId: "o1", ...tea, customerName: null }]);
});

test("an order is unpaid when later records have closed its window", () => {
  const { orders, payments, unpaid } = setUp();
  orders.pipeInput("o1", tea, 0);
  payments.pipeInput("o1", declined, MINUTE_MS);
  orders.pipeInput("o2", tea, 16 * MINUTE_MS);
  assert.ok(unpaid.isEmpty());
  orders.pipeInput("o3", tea, 17 * MINUTE_MS);
  assert.deepEqual(unpaid.readKeyValuesToList(), [["o1", tea]]);
});

test("the third decline of a card in one window raises an alert, and a late decline is dropped", () => {
  const { driver, payments, alerts } = setUp();
  for (const minute of [3, 4, 5, 6]) payments.pipeInput(`o${minute}`, declined, minute * MINUTE_MS);
  payments.pipeInput("late", declined, 2 * MINUTE_MS);
  assert.ok(alerts.isEmpty());
  assert.equal(driver.counters.droppedLate, 1);
  payments.pipeInput("o7", declined, 7 * MINUTE_MS);
  assert.deepEqual(alerts.readKeyValuesToList(), [["card-1", { declines: 3, windowStartMs: 5 * MINUTE_MS }]]);
});

test("an invalid order becomes a dead letter, and processing continues", () => {
  const { driver, orders, payments, paid } = setUp();
  driver.createInputTopic("orders", text).pipeInput("o1", '{"item":"tea"}', 0);
  const { value, headers } = driver.createOutputTopic(DEAD_LETTER_TOPIC, text).readRecord();
  assert.equal(value, '{"item":"tea"}');
  const step = headers.find(({ name }) => name === "__streams.errors.step")!;
  assert.equal(Buffer.from(step.value!).toString(), "read-orders");

  orders.pipeInput("o2", tea, 0);
  payments.pipeInput("o2", accepted, 0);
  assert.equal(paid.getQueueSize(), 1);
});
