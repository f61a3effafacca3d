import { setImmediate as settled } from "node:timers/promises";
import type { Credentials } from "./credentials";
import { RenewedCredentials } from "./renewal";

const MINUTE_MS = 60_000;

/** A source whose lookups the test finishes by hand, and a clock that it sets. */
function scene() {
  let nowMs = 0;
  const lookups: { resolve(found: Credentials): void; reject(error: Error): void }[] = [];
  const renewed = new RenewedCredentials(
    () => new Promise((resolve, reject) => lookups.push({ resolve, reject })),
    () => nowMs,
  );
  return {
    renewed,
    lookups,
    idAt(minute: number, signal?: AbortSignal) {
      nowMs = minute * MINUTE_MS;
      return renewed.get(signal).then(({ accessKeyId }) => accessKeyId);
    },
    issue(accessKeyId: string, untilMinute?: number) {
      lookups
        .at(-1)!
        .resolve({ accessKeyId, secretAccessKey: "s", source: "", expiresMs: untilMinute && untilMinute * MINUTE_MS });
      return settled();
    },
    fail() {
      lookups.at(-1)!.reject(new Error("the source is down"));
      return settled();
    },
  };
}

it("renews five minutes ahead, with one lookup that no request waits for", async () => {
  const { idAt, issue, lookups } = scene();
  expect(await Promise.all([idAt(0), idAt(0), issue("a", 60)])).toEqual(["a", "a", undefined]);
  expect([await idAt(54.9), lookups.length]).toEqual(["a", 1]);
  expect([await idAt(55), await idAt(56), lookups.length]).toEqual(["a", "a", 2]);
  await issue("b", 120);
  expect(await idAt(56)).toBe("b");
});

it("uses the old credentials while the source is down, until they expire", async () => {
  const { idAt, issue, fail, lookups } = scene();
  await Promise.all([idAt(0), issue("a", 60), settled()]);
  await Promise.all([idAt(56), fail()]);
  expect([await idAt(56.1), lookups.length]).toEqual(["a", 2]);
  expect(await Promise.all([idAt(59.9), fail()])).toEqual(["a", undefined]);
  await expect(Promise.all([idAt(60), fail()])).rejects.toThrow("the source is down");
  expect(await Promise.all([idAt(60), issue("b", 120)])).toEqual(["b", undefined]);
});

it.each([
  ["a short life", 4, 2],
  ["no expiration", undefined, 5],
])("renews credentials with %s", async (_, untilMinute, dueMinute) => {
  const { idAt, issue, lookups } = scene();
  await Promise.all([idAt(0), issue("a", untilMinute)]);
  await idAt(dueMinute - 0.1);
  expect(lookups).toHaveLength(1);
  await idAt(dueMinute);
  expect(lookups).toHaveLength(2);
  await issue("b");
});

it("lets one request stop waiting without affecting the others", async () => {
  const { idAt, issue } = scene();
  const other = idAt(0);
  await expect(idAt(0, AbortSignal.abort(new Error("stopped")))).rejects.toThrow("stopped");
  await issue("a");
  expect(await other).toBe("a");
});
