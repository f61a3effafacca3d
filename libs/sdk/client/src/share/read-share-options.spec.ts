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
  [{ value: JSON.parse }, "value: expected a serde"],
])("a worker rejects the options %j", (options, message) => {
  expect(() => createWorker({ ...valid, ...options } as never)).toThrow(message);
});

it("a worker takes numbers from the environment, and a single topic", () => {
  const options = { ...valid, topics: undefined, topic: "emails", concurrency: "8" };
  expect(readWorkerOptions(options as never)).toMatchObject({ topics: ["emails"], concurrency: 8 });
});
