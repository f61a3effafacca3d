const { roundTrip } = require("./round-trip.cjs");

// Before the libraries are loaded, as a setup file or the option `fakeTimers` does it.
jest.useFakeTimers({ now: 0 });
const [client, serdes, testkit] = ["client", "serdes", "testkit"].map((name) => require(`moldau/${name}`));

test("the libraries use real time, and leave the test's timers alone", async () => {
  const ownTimer = jest.fn();
  setTimeout(ownTimer, 1);
  expect(await roundTrip({ client, serdes, testkit })).toBe("tea 1 true");
  expect([ownTimer.mock.calls.length, jest.getTimerCount(), Date.now()]).toEqual([0, 1, 0]);
}, 120_000);
