import { isUnavoidable } from "./stop-errors";

const failedSend = (cause: string) =>
  `kafkajs: KafkaJSNonRetriableError: SASL SCRAM SHA512 authentication failed: ${cause}, after one attempt`;

it.each(["Connection error: read ECONNRESET", "Closed connection", "Not connected"])(
  "excuses %s only after a kill",
  (cause) => {
    expect(isUnavoidable(failedSend(cause), "SIGKILL")).toBe(true);
    expect(isUnavoidable(failedSend(cause).replace("NonRetriable", "SASLAuthentication"), "SIGKILL")).toBe(true);
    const consumerCrash = failedSend(cause).split(",")[0]!;
    expect(isUnavoidable(consumerCrash, "SIGKILL")).toBe(true);
    expect(isUnavoidable(failedSend(cause), "SIGTERM")).toBe(false);
  },
);

it.each([
  failedSend("Invalid server signature in server final message"),
  failedSend("Closed connection").replace("kafkajs", "java"),
  `kafkajs: Error: send() resolved without a response for record 7, after ${failedSend("Closed connection")}`,
])("does not excuse %s", (error) => {
  expect(isUnavoidable(error, "SIGKILL")).toBe(false);
});
