import { silenceOf } from "../wire-options";
import { pingTicksOf, TICK_MS } from "./liveness";

it("keeps the connection to a peer that is paused for three seconds, also just before its ping", () => {
  expect(silenceOf({}) - pingTicksOf({}) * TICK_MS).toBeGreaterThanOrEqual(3_000);
});
