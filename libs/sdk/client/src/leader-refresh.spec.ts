import type { MetadataResponse } from "@moldau/protocol";
import { LeaderRefresh } from "./leader-refresh";

const turn = () => new Promise((resolve) => setImmediate(resolve));

function setUp() {
  const asked: (readonly string[] | null)[] = [];
  const open: (() => void)[] = [];
  const closing = new AbortController();
  const metadata = (topics: readonly string[] | null) => {
    asked.push(topics);
    return new Promise<MetadataResponse>((_resolve, reject) => open.push(() => reject(new Error("no answer"))));
  };
  const refresh = new LeaderRefresh(
    { signal: closing.signal, metadata },
    () => undefined,
    () => undefined,
  );
  const end = async () => {
    open.shift()!();
    await turn();
  };
  return { refresh, asked, end, closing };
}

it("asks once for topics that fail together, and afterwards for those that failed meanwhile", async () => {
  const { refresh, asked, end } = setUp();
  for (const topic of ["a", "b", "a"]) refresh.afterFailure({ topic, notBeforeMs: 0 }, false);
  await turn();
  for (const topic of ["c", "a"]) refresh.afterFailure({ topic, notBeforeMs: 0 }, false);
  await turn();
  expect(asked).toEqual([["a", "b"]]);
  await end();
  await end();
  expect(asked).toEqual([
    ["a", "b"],
    ["c", "a"],
  ]);
});

it("prolongs the pause for an unreachable node until the answer, but not without end", async () => {
  const { refresh, end } = setUp();
  const [refused, unreachable] = [10, 20].map((notBeforeMs) => ({ topic: "a", notBeforeMs }));
  refresh.afterFailure(refused!, false);
  refresh.afterFailure(unreachable!, true);
  await turn();
  expect([refused!.notBeforeMs, unreachable!.notBeforeMs]).toEqual([10, 220]);
  await end();
  expect(unreachable!.notBeforeMs).toBe(20);
});

it("does not ask for missing leaders again during the pause, nor when the client is closed", async () => {
  const { refresh, asked, end, closing } = setUp();
  expect(refresh.ofLeaderless(["a"], 3_600_000)).toBe(true);
  await turn();
  await end();
  expect(refresh.ofLeaderless(["a"], 0)).toBe(false);
  closing.abort();
  await turn();
  refresh.afterFailure({ topic: "a", notBeforeMs: 0 }, true);
  await turn();
  expect(asked).toEqual([["a"]]);
});
