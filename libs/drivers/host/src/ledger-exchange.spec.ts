import { KafkaError } from "@moldau/base";
import { LedgerExchange } from "./ledger-exchange";
import type { RoleContext } from "./role";

function exchangeWithLog() {
  const warn = jest.fn();
  const context = { nodeId: 7, telemetry: { log: { warn } } };
  const options = { deadlineMs: 60_000, fallback: "this node decides alone" };
  return { warn, exchange: new LedgerExchange(context as unknown as RoleContext<"gateway">, options) };
}

it("returns only the reply of an active controller", async () => {
  const { exchange } = exchangeWithLog();
  const sent = exchange.send((context) => Promise.resolve({ errorCode: KafkaError.NONE, context }));
  expect(exchange.isSending).toBe(true);
  expect((await sent)?.context).toMatchObject({ callerNodeId: 7, deadlineMs: 60_000 });
  expect(await exchange.send(() => Promise.resolve({ errorCode: KafkaError.NOT_CONTROLLER }))).toBeUndefined();
  expect(await exchange.send(() => Promise.reject(new Error("down")))).toBeUndefined();
  expect(exchange.isSending).toBe(false);
});

it("warns once for each outage that outlasts a failover", async () => {
  const { exchange, warn } = exchangeWithLog();
  const outage = async (failures: number): Promise<void> => {
    for (let i = 0; i < failures; i++) await exchange.send(() => Promise.reject(new Error("down")));
    await exchange.send(() => Promise.resolve({ errorCode: KafkaError.NONE }));
  };
  await outage(4);
  await outage(4);
  expect(warn).not.toHaveBeenCalled();
  await outage(12);
  expect(warn.mock.calls).toEqual([[{ reason: "down" }, expect.stringMatching(/^this node decides alone, because/)]]);
  await outage(5);
  expect(warn).toHaveBeenCalledTimes(2);
});
