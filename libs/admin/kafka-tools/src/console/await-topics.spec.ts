import { KafkaError } from "@moldau/base";
import { awaitTopics } from "./await-topics";

function waitWith(errorCodes: number[], timeoutMs = -1) {
  let nowMs = 0;
  const terminal = {
    interrupted: () => new AbortController().signal,
    notes: { write: () => Promise.resolve() },
    nowMs: () => nowMs,
    sleep: (ms: number) => Promise.resolve(void (nowMs += ms)),
  } as unknown as Parameters<typeof awaitTopics>[2]["terminal"];
  const describeTopics = () => {
    const code = errorCodes.shift();
    return code === undefined ? Promise.resolve([]) : Promise.reject(Object.assign(new Error("failed"), { code }));
  };
  return awaitTopics({ describeTopics }, ["orders"], { terminal, timeoutMs });
}

const UNKNOWN = KafkaError.UNKNOWN_TOPIC_OR_PARTITION;

test("only an unknown topic is waited for, and only until the timeout", async () => {
  expect(await waitWith([])).toBe("existed");
  expect(await waitWith([UNKNOWN, UNKNOWN])).toBe("appeared");
  expect(await waitWith([UNKNOWN, UNKNOWN, UNKNOWN], 300)).toBe("missing");
  await expect(waitWith([KafkaError.TOPIC_AUTHORIZATION_FAILED])).rejects.toThrow("failed");
});
