import { createWorker } from "./create-worker";
import { readWorkerOptions } from "./read-share-options";

const valid = { bootstrap: ["127.0.0.1:1"], groupId: "mailers", topics: ["emails"] };

it.each([
  [{ groupId: undefined }, "groupId: name the share group"],
  [{ topics: undefined }, "topics: name the topics of the jobs"],
  [{ topics: [] }, "name at least one topic"],
  [{ topics: /mail.*/ }, "do not support patterns"],
  [{ concurrency: 0 }, 'concurrency: expected a whole number of at least 1, not "0"'],
  [{ offsetReset: "none" }, 'offsetReset: expected "earliest", "latest", not "none"'],
  [{ offsetReset: "beginning" }, 'expected "earliest", "latest", not "beginning"'],
  [{ "auto.offset.reset": "none" }, 'expected "earliest", "latest", not "none"'],
  [{ value: JSON.parse }, "value: expected a serde"],
])("a worker rejects the options %j", (options, message) => {
  expect(() => createWorker({ ...valid, ...options } as never)).toThrow(message);
});

it("a worker that is created like one of BullMQ shows the right call", () => {
  expect(() => createWorker("emails" as never)).toThrow("createWorker({ bootstrap, groupId, topics }).run(handler)");
});

it.each([
  [{ attempts: 3 }, "moldau config set group mailers share.delivery.count.limit=VALUE"],
  [{ backoff: { type: "exponential", delay: 1_000 } }, "moldau.share.retry.backoff.ms"],
  [{ visibilityTimeout: 30 }, "share.record.lock.duration.ms"],
  [{ sessionTimeout: 30_000 }, "share.session.timeout.ms"],
  [{ concurency: 5 }, "did you mean concurrency?"],
  [{ limiter: { max: 1, duration: 1_000 } }, "limiter is not an option; limit the rate in the handler"],
  [{ "moldau.share.order.by.key": true }, "moldau config set group mailers moldau.share.order.by.key=VALUE"],
])("a worker rejects %j, and names the remedy", (options, message) => {
  expect(() => createWorker({ ...valid, ...options })).toThrow(message);
});

it("a worker takes numbers from the environment, and a single topic", () => {
  const options = { ...valid, topics: undefined, topic: "emails", concurrency: "8" };
  expect(readWorkerOptions(options as never)).toMatchObject({ topics: ["emails"], concurrency: 8 });
});
