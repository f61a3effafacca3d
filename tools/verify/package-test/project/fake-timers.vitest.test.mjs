import { expect, test, vi } from "vitest";
import { roundTrip } from "./round-trip.cjs";

// Before the libraries are loaded, as a setup file does it.
vi.useFakeTimers({ now: 0 });
const [client, serdes, testkit] = [
  await import("moldau/client"),
  await import("moldau/serdes"),
  await import("moldau/testkit"),
];

test("the libraries use real time, and leave the test's timers alone", { timeout: 120_000 }, async () => {
  const ownTimer = vi.fn();
  setTimeout(ownTimer, 1);
  expect(await roundTrip({ client, serdes, testkit })).toBe("tea 1 true");
  expect([ownTimer.mock.calls.length, Date.now()]).toEqual([0, 0]);
});
