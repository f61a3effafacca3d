import { formatLimitsOf } from "./format-limits";
import { ServiceState } from "./service-state";

const KAFKA = ["metadata.version"];
const RELEASE_0_5 = [...KAFKA, "moldau.mirror.version"];
const RELEASE_0_6 = [...RELEASE_0_5, "moldau.tenant.version"];

function limitsOf(supported: string[], finalized: string[], state = new ServiceState()) {
  const levels = (names: string[]) => names.map((name) => ({ name, min: 1, max: 1 }));
  const features = { finalizedEpoch: 1, supported: levels(supported), finalized: levels(finalized) };
  return formatLimitsOf({ state, liveServers: async () => [], admin: { describeFeatures: async () => features } });
}

afterEach(() => delete process.env.MOLDAU_COMPATIBILITY);

it.each([
  ["nodes of the earlier release", "", RELEASE_0_5, RELEASE_0_5, true],
  ["upgraded nodes", "", RELEASE_0_6, RELEASE_0_5, true],
  ["a finalized cluster", "", RELEASE_0_6, RELEASE_0_6, false],
  ["a finalized cluster", "0.5", RELEASE_0_6, RELEASE_0_6, false],
  ["Apache Kafka", "", KAFKA, KAFKA, false],
  ["Apache Kafka", "0.5", KAFKA, KAFKA, true],
])("decides on a rollback with %s and MOLDAU_COMPATIBILITY=%s", async (_, variable, supported, finalized, allows) => {
  process.env.MOLDAU_COMPATIBILITY = variable;
  const { allowsRollback } = limitsOf(supported, finalized);
  expect([await allowsRollback(3), await allowsRollback(4)]).toEqual([false, allows]);
});

it("knows that a stored command has already ended the rollback", async () => {
  const state = new ServiceState();
  const command = { kind: "none", message: "", statement: "", version: 4 } as const;
  state.apply({ version: 1, sequence: 0, commandId: "a", command });
  expect(await limitsOf(RELEASE_0_6, RELEASE_0_5, state).allowsRollback(4)).toBe(false);
});
