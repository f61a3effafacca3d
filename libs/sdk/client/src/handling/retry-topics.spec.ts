import type { IncomingRecord, OutgoingRecord } from "../api";
import { deadLetters } from "./dead-letters";
import { retryTopics } from "./retry-topics";

let written: IncomingRecord;
const producer = {
  send({ topic, headers = [] }: OutgoingRecord) {
    written = { ...order, topic, partition: 0, offset: 99, headers: [...headers] };
    return Promise.resolve(written);
  },
};
const order: IncomingRecord = {
  topic: "orders",
  partition: 3,
  offset: 7,
  timestampMs: 0,
  key: null,
  value: null,
  headers: [],
};
const { onFailure } = retryTopics({ producer, topic: "orders", delaysMs: [1, 2, 3] });

/** The topics that a record passes if it always fails. */
async function failAlways(record: IncomingRecord): Promise<string[]> {
  const topics: string[] = [];
  for (written = record; written.topic !== "orders.dead-letters"; topics.push(written.topic)) {
    await onFailure(written, new Error("no stock"));
  }
  return topics;
}

const origin = () =>
  written.headers.filter(({ name }) => name.startsWith("dead-letter.")).map(({ value }) => String(value));

it("a dead letter names the place where the record failed first", async () => {
  expect(await failAlways(order)).toHaveLength(4);
  expect(origin()).toEqual(["orders", "3", "7", "no stock"]);
});

it("a dead letter that is sent to its topic again gets all attempts, and its new place", async () => {
  const topics = await failAlways(order);
  expect(await failAlways({ ...order, offset: 50, headers: written.headers })).toEqual(topics);
  expect(origin()).toEqual(["orders", "3", "50", "no stock"]);
});

it("headers that were copied from a retried record do not change the origin of another one", async () => {
  await onFailure(order, new Error("no stock"));
  await deadLetters({ producer })({ ...order, topic: "bills", headers: written.headers }, new Error("no account"));
  expect(origin()).toEqual(["bills", "3", "7", "no account"]);
});
