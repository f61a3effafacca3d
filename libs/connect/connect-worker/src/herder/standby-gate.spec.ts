import type { MirrorRequest, Standby } from "@moldau/extensions";
import { StandbyGate } from "./standby-gate";

beforeEach(() => jest.useFakeTimers({ doNotFake: ["queueMicrotask"] }));
afterEach(() => jest.useRealTimers());

async function gateWith(change: Partial<Standby>) {
  const standby = { clusterId: "b", mirror: "site", primaryWaits: false, hasTakenOver: false, confirmed: 0, ...change };
  const warnings: string[] = [];
  let question = 0;
  const mirror = (request: MirrorRequest) => {
    if (request.action === "check" && request.asksStandbys) question++;
    return Promise.resolve({ mirrors: [], standbys: [standby], question });
  };
  const log = (_level: string, message: string) => void warnings.push(message);
  const gate = new StandbyGate({ admin: { mirror }, configTopic: "configs", log, onChange: () => undefined });
  const isOpenAfter = async (ms: number) => {
    gate.tryPass();
    await jest.advanceTimersByTimeAsync(ms);
    return gate.tryPass();
  };
  expect(await isOpenAfter(10_000)).toBe(false);
  return { gate, standby, warnings, isOpenAfter };
}

it("starts with a warning if a standby is silent", async () => {
  const { warnings, isOpenAfter } = await gateWith({});
  expect(await isOpenAfter(11_000)).toBe(true);
  expect(warnings).toEqual([expect.stringContaining("forget-standby site")]);
});

it.each([{ primaryWaits: true }, { hasTakenOver: true, confirmed: 1 }])("stays closed with %j", async (change) => {
  const { gate, isOpenAfter } = await gateWith(change);
  expect(await isOpenAfter(600_000)).toBe(false);
  expect(gate.obstacle).toContain("forget-standby site");
});

it("needs a new confirmation after the worker was cut off", async () => {
  const { gate, standby, isOpenAfter } = await gateWith({ primaryWaits: true });
  standby.confirmed = 1;
  expect(await isOpenAfter(1_000)).toBe(true);
  gate.close();
  expect(await isOpenAfter(60_000)).toBe(false);
  standby.confirmed = 2;
  expect(await isOpenAfter(3_000)).toBe(true);
});
