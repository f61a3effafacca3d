import { KafkaError } from "@moldau/base";
import { simulateDelay } from "@moldau/e2e-support";
import { KafkaClientError } from "./client-error";
import { ReconnectBackoff } from "./reconnect-backoff";

const refuse = () => Promise.reject(new Error("refused"));

// Pauses have no jitter here.
beforeEach(() => jest.spyOn(Math, "random").mockReturnValue(0));
afterEach(() => jest.restoreAllMocks());

it("after a failure one caller at a time connects, and all learn the outcome", async () => {
  const backoff = new ReconnectBackoff(new AbortController().signal);
  let attempts = 0;
  const attempt = async (): Promise<never> => {
    attempts++;
    await simulateDelay(5);
    throw new Error("refused");
  };
  await expect(backoff.connect("a:1", attempt)).rejects.toThrow("refused");
  expect(backoff.isBackingOff("a:1")).toBe(true);
  const all = await Promise.allSettled(Array.from({ length: 50 }, () => backoff.connect("a:1", attempt)));
  expect(all.every(({ status }) => status === "rejected")).toBe(true);
  expect(attempts).toBe(2);
});

it("once the address accepts connections, every caller connects", async () => {
  const backoff = new ReconnectBackoff(new AbortController().signal);
  await expect(backoff.connect("a:1", refuse)).rejects.toThrow();
  const all = await Promise.all(Array.from({ length: 5 }, (_, i) => backoff.connect("a:1", () => Promise.resolve(i))));
  expect(all.sort()).toEqual([0, 1, 2, 3, 4]);
  expect(backoff.isBackingOff("a:1")).toBe(false);
});

it("addresses do not wait for each other", async () => {
  const backoff = new ReconnectBackoff(new AbortController().signal);
  await expect(backoff.connect("a:1", refuse)).rejects.toThrow();
  expect(await backoff.connect("b:1", () => Promise.resolve("b"))).toBe("b");
});

it("an authentication failure is reported to every caller, and retried with a growing backoff", async () => {
  let nowMs = 0;
  const clock = jest.spyOn(performance, "now").mockImplementation(() => nowMs);
  const backoff = new ReconnectBackoff(new AbortController().signal);
  const attempts: number[] = [];
  const attempt = (): Promise<never> => {
    attempts.push(nowMs / 1000);
    return Promise.reject(new KafkaClientError("wrong password", KafkaError.SASL_AUTHENTICATION_FAILED));
  };
  for (; nowMs < 1_200_000; nowMs += 500)
    await expect(backoff.connect("a:1", attempt)).rejects.toThrow("wrong password");
  expect(attempts).toEqual([0, 1, 3, 7, 15, 31, 63, 127, 255, 511, 811, 1111]);
  clock.mockRestore();
});
