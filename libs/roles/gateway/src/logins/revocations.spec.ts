import { Revocations } from "./revocations";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("closes the connection of a deleted user, but not of one that is recreated at once", () => {
  const users = new Set(["kept"]);
  const revocations = new Revocations();
  const connections = ["kept", "recreated", "deleted"].map((user) => {
    const connection = { closed: false, close: (): void => void (connection.closed = true) };
    revocations.watch(connection, { user, isRevoked: () => !users.has(user) });
    return connection;
  });
  jest.advanceTimersToNextTimer();
  users.add("recreated");
  jest.advanceTimersToNextTimer(3);
  expect(connections.map(({ closed }) => closed)).toEqual([false, false, true]);

  users.clear();
  jest.advanceTimersToNextTimer(2);
  expect(jest.getTimerCount()).toBe(0);
});
