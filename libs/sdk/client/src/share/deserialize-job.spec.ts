import type { JobContext } from "../api";
import { withDeserializers } from "./deserialize-job";

it("gives a handler the job's id apart from the headers, which it may forward to further jobs", () => {
  const headers = ["moldau.job.id", "moldau.deduplication.ms", "traceparent"].map((name) => ({
    name,
    value: Buffer.from("7"),
  }));
  const record = { topic: "t", partition: 0, offset: 0, timestampMs: 0, key: null, value: null, deliveryCount: 1 };
  const job = withDeserializers({}, (given) => given)({ ...record, headers }, {} as JobContext);
  expect(job).toEqual({ ...record, jobId: "7", headers: [headers[2]] });
  expect(headers).toHaveLength(3);
});
