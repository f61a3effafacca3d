import { Connection } from "../connection/connection";
import type { TableScope } from "../events/task-scope";
import { SideConnection } from "./side-connection";

let mockPausedMs: number;
jest.mock("node:timers/promises", () => ({ setTimeout: (ms: number) => (mockPausedMs += ms) }));
beforeEach(() => void (mockPausedMs = 0));

/** The server shows the lock of a received transaction to so many queries. */
function sideConnection(lockedQueries: number) {
  const query = jest.fn(() => Promise.resolve(lockedQueries-- > 0 ? [{}] : []));
  jest.spyOn(Connection, "open").mockResolvedValue({ isOpen: true, query } as unknown as Connection);
  const side = new SideConnection({} as TableScope["context"]);
  side.received(7);
  return { side, query };
}

it("waits until a received transaction is visible, and does not ask about it again", async () => {
  const { side, query } = sideConnection(3);
  expect([await side.untilVisible(), await side.untilVisible()]).toEqual([true, true]);
  expect([query.mock.calls.length, mockPausedMs]).toEqual([4, 1 + 2 + 4]);
});

it("gives up after about 2 s, and asks again in the next call", async () => {
  const { side } = sideConnection(15);
  expect([await side.untilVisible(), mockPausedMs]).toEqual([false, 2_047]);
  expect(await side.untilVisible()).toBe(true);
});
