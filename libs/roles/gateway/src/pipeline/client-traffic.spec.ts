import { ClientTraffic, FLOWS_MAX } from "./client-traffic";

const call = (clientId: string, startedMs: number, client = {}) => ({
  clientId,
  startedMs,
  client,
  requester: { principal: "User:ada" },
});

it("measures the rate of each client id, also on a shared connection, and lets it fall to 0", () => {
  const [traffic, connection] = [new ClientTraffic(), {}];
  for (let ms = 0; ms < 25_000; ms += 100) {
    traffic.count(call("a", ms, connection), "produce", "orders", 3, 0);
    traffic.count(call("b", ms, connection), "produce", "orders", 3, 29);
  }
  expect(traffic.flows(25_000)).toMatchObject([
    { clientId: "a", rate: 30, errors: 0 },
    { clientId: "b", rate: 0, errors: 150, errorCode: 29 },
  ]);
  expect(traffic.flows(60_000)).toMatchObject([{ rate: 0 }, { errors: 0 }]);
  expect(traffic.flows(4_000_000)).toEqual([]);
  traffic.count(call("b", 4_000_000, connection), "produce", "orders", 3, 0);
  expect(traffic.flows(4_000_000)).toHaveLength(1);
});

it("bounds its memory, reports the overflow, and makes room when clients are idle", () => {
  const traffic = new ClientTraffic();
  for (let i = 0; i < FLOWS_MAX + 50; i++) traffic.count(call(`c${i}`, 0), "produce", "orders", 1, 0);
  expect([traffic.flows(0).length, traffic.isOverflowing(0)]).toEqual([FLOWS_MAX, true]);
  traffic.count(call("x".repeat(30_000), 70_000), "produce", "orders", 1, 0);
  expect(traffic.flows(70_000).map(({ clientId }) => clientId.length)).toEqual([200]);
  expect(traffic.isOverflowing(70_000)).toBe(false);
});
