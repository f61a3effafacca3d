import { readStreamsOptions } from "./settings";

const valid = { applicationId: "app", bootstrap: ["127.0.0.1:9092"] };

test.each([
  [{ "num.standby.replicas": 1 }, "num.standby.replicas is not an option; use standbyReplicas"],
  [{ "state.dir": "x" }, "use stateDir"],
  [{ threads: 4 }, "threads is not an option; the options are applicationId, "],
  [{ applicationId: undefined }, "applicationId must be a name"],
  [{ processingGuarantee: "exactly_once" }, 'must be "at_least_once" or "exactly_once_v2", not "exactly_once"'],
  [{ cacheBytesMax: NaN }, "cacheBytesMax must be an integer of at least 0, not NaN"],
  [{ applicationServer: "host:80" }, "must be a URL"],
  [{ sessionTimeoutMs: 100 }, "heartbeatIntervalMs must be less than sessionTimeoutMs"],
])("%j is rejected", (more, message) => {
  expect(() => readStreamsOptions({ ...valid, ...more } as never)).toThrow(message);
});

test("inherited options take effect", () => {
  const options = Object.create({ ...valid, processingGuarantee: "at_least_once" }) as typeof valid;
  expect(readStreamsOptions(options).runtime).toMatchObject({
    groupId: "app",
    isExactlyOnce: false,
    commitIntervalMs: 1000,
  });
});

test("processing is exactly-once by default, also with a long commit interval", () => {
  const { runtime } = readStreamsOptions({ ...valid, commitIntervalMs: 60_000 });
  expect(runtime).toMatchObject({ isExactlyOnce: true, transactionTimeoutMs: 120_000 });
});
