import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { quietPeriod, until } from "@moldau/e2e-support";
import { HttpError, listen } from "@moldau/services-kit";
import { Memory } from "../api/memory";
import { defaultLimits as limits } from "../options";
import { produceStream } from "./produce-stream";
import type { Outcome } from "./record";

it("stops reading while the cluster is silent, and while the caller does not read; a caller that goes away frees all", async () => {
  const memory = new Memory(limits.bufferBytesMax);
  let settle!: (outcome: Outcome) => void;
  const outcome = new Promise<Outcome>((resolve) => (settle = resolve));
  let submitted = 0;
  let served: Promise<void> | undefined;
  const submit = async () => (submitted++, { outcome });
  const caller = { confirm: () => Promise.resolve() };
  const listener = await listen({
    host: "127.0.0.1",
    port: 0,
    handle: (received, response) =>
      void (served = produceStream({ request: received, response, limits, memory: memory.lease(), caller }, submit)),
  });
  const settled = async (): Promise<number> => {
    await until("the window is full", () => submitted >= 2_000);
    for (let before = -1; before !== submitted; await quietPeriod(100)) before = submitted;
    return submitted;
  };
  const sent = request(listener.url, { method: "POST", agent: false }).on("error", () => undefined);
  try {
    sent.write("{}".repeat(5_000));
    expect(await settled()).toBe(2_000);
    // Long lines fill the connection soon.
    settle(new HttpError(400, "x".repeat(20_000)));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    expect(response.on("error", () => undefined).statusCode).toBe(400);
    expect(await settled()).toBeLessThan(5_000);
  } finally {
    sent.destroy();
    await listener.close();
  }
  await served;
  expect(memory.bytes).toBe(0);
});
