import { mergeNodes } from "./describe-nodes";

const voter = (id: number, lastFetchTimestamp: number) => ({
  id,
  directoryId: "",
  logEndOffset: 7,
  lastFetchTimestamp,
  lastCaughtUpTimestamp: lastFetchTimestamp,
  endpoints: [{ name: "RPC", host: `controller-${id}`, port: 19092 }],
});
const broker = { nodeId: 1, host: "gateway", port: 9093, rack: null };
const lines = (...facts: Parameters<typeof mergeNodes>) =>
  mergeNodes(...facts).map(({ nodeId, roles, state, host }) => `${nodeId} ${roles.join()} ${state} ${host}`);

it("joins the brokers, the other registered nodes and the controllers", () => {
  const registered = [
    { ...broker, nodeId: 301, roles: ["gateway"], state: "down" },
    { ...broker, host: "internal", roles: ["broker", "coordinator"], state: "up" },
  ] as const;
  const quorum = {
    leaderId: 1,
    voters: [voter(1, 60_000), voter(202, 59_900), voter(203, 10_000)],
    observers: [voter(204, 60_000), voter(301, 0)],
  };
  expect(lines([broker], registered, quorum)).toEqual([
    "1 controller,broker,coordinator up gateway",
    "202 controller up controller-202",
    "203 controller down controller-203",
    "204 controller up controller-204",
    "301 gateway down gateway",
  ]);
});

it("lists the brokers of a cluster that reports nothing else", () => {
  expect(lines([broker], undefined, undefined)).toEqual(["1 broker up gateway"]);
});

it("reports a fenced broker as down although Metadata lists it", () => {
  const listed = { nodeId: 1, host: "gateway", port: 9093, rack: null };
  expect(mergeNodes([listed], [{ ...listed, roles: ["broker"], state: "down" }], undefined)).toMatchObject([
    { state: "down" },
  ]);
});
