import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import type { Connector } from "../connector/connector";
import { RetentionWatch } from "./retention-watch";

const MINUTE_MS = 60_000;
const SHORT = [{ name: "retention.ms", value: String(MINUTE_MS) }];
const buffered = { topic: "orders", partition: 0, sinceMs: 0, timestampMs: 0, bytes: 1 };

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

function setUp() {
  const [describeConfigs, info] = [jest.fn(), jest.fn()];
  const watch = new RetentionWatch({ admin: { describeConfigs }, scope: { log: { info } } } as unknown as Connector);
  /** Whether a record that has waited for a minute must be written, after `pauseMs` and any request that is then due. */
  async function expiresAfter(pauseMs: number): Promise<boolean> {
    await jest.advanceTimersByTimeAsync(pauseMs);
    watch.expiring([buffered], MINUTE_MS);
    await jest.advanceTimersByTimeAsync(0);
    return watch.expiring([buffered], MINUTE_MS).length > 0;
  }
  return { describeConfigs, info, expiresAfter };
}

it.each([
  ["an outage", new Error("The broker is down"), 2_000],
  ["a denial", new KafkaClientError("denied", KafkaError.TOPIC_AUTHORIZATION_FAILED), 5 * MINUTE_MS],
])("reads the retention again after %s, and reports the failure once", async (_, error, pauseMs) => {
  const { describeConfigs, info, expiresAfter } = setUp();
  describeConfigs.mockRejectedValueOnce(error).mockRejectedValueOnce(error).mockResolvedValue(SHORT);
  expect([await expiresAfter(0), await expiresAfter(pauseMs - 1)]).toEqual([false, false]);
  expect(describeConfigs).toHaveBeenCalledTimes(1);
  expect([await expiresAfter(1), await expiresAfter(pauseMs)]).toEqual([false, true]);
  expect(describeConfigs).toHaveBeenCalledTimes(3);
  expect(info.mock.calls).toEqual([[expect.stringContaining("at least a day")]]);
});

it("keeps the known retention while a refresh fails or hangs, and sends one request at a time", async () => {
  const { describeConfigs, expiresAfter } = setUp();
  describeConfigs.mockResolvedValueOnce(SHORT).mockRejectedValueOnce(new Error("The broker is down"));
  describeConfigs.mockReturnValue(Promise.withResolvers().promise);
  for (const pauseMs of [0, MINUTE_MS, MINUTE_MS, MINUTE_MS]) expect(await expiresAfter(pauseMs)).toBe(true);
  expect(describeConfigs).toHaveBeenCalledTimes(3);
});
