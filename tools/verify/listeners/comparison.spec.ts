import { CAPABILITIES, type Evidence, faultsOf, type Measured, recordedOf } from "./comparison";

const served: Evidence = { "is served": ["DescribeCluster"] };
const joins: Evidence = { joins: ["BrokerRegistration"] };
const others: Evidence = Object.fromEntries(
  CAPABILITIES.filter((each) => each !== "joins").map((each) => [each, ["a probe"]]),
);

const reference: Measured = {
  callers: {
    anonymous: { CONTROLLER: joins, BROKER: {} },
    impostor: { CONTROLLER: joins, BROKER: {} },
    user: { CONTROLLER: joins, BROKER: served },
    node: { CONTROLLER: joins, BROKER: others },
  },
  inClear: ["BROKER"],
};
const kafka = recordedOf(reference);

const faultsWith = (callers: Partial<Measured["callers"]>, inClear = reference.inClear) =>
  faultsOf({ kafka, moldau: { callers: { ...reference.callers, ...callers }, inClear } });

test("accepts the same capabilities by other means, and fewer", () => {
  expect(faultsWith({})).toEqual([]);
  expect(faultsWith({ anonymous: { CONTROLLER: { joins: ["Controller.registerNode"] }, BROKER: {} } })).toEqual([]);
  expect(faultsWith({ user: { CONTROLLER: {}, BROKER: {} } }, [])).toEqual([]);
});

test.each(["anonymous", "impostor", "user"])("rejects a further capability of %s, and names its probes", (caller) => {
  const gains = { CONTROLLER: joins, BROKER: { "reads records": ["Fetch", "Broker.read"] } };
  expect(faultsWith({ [caller]: gains })).toEqual([`${caller} at BROKER reads records: Fetch, Broker.read`]);
});

test("rejects a capability that Kafka gives only at another listener, or only to another caller", () => {
  expect(faultsWith({ anonymous: { CONTROLLER: {}, BROKER: { ...joins, ...served } } })).toEqual([
    "anonymous at BROKER is served: DescribeCluster",
    "anonymous at BROKER joins: BrokerRegistration",
  ]);
});

test("accepts writes only where Kafka's caller both reads records and changes ACLs", () => {
  const withUser = (BROKER: Evidence) => ({ ...reference, callers: { ...reference.callers, user: { BROKER } } });
  const moldau = withUser({ "writes records": ["Broker.append"] });
  const faultsAgainst = (evidence: Evidence) => faultsOf({ kafka: recordedOf(withUser(evidence)), moldau });
  const [reads, changesAcls] = [{ "reads records": ["Fetch"] }, { "changes ACLs or users": ["CreateAcls"] }];
  expect(faultsAgainst({ ...reads, ...changesAcls })).toEqual([]);
  expect(faultsAgainst(reads)).toEqual(["user at BROKER writes records: Broker.append"]);
  expect(faultsAgainst(changesAcls)).toEqual(["user at BROKER writes records: Broker.append"]);
});

test("rejects a listener that was tried on one system only", () => {
  expect(faultsWith({ user: { CONTROLLER: {}, CLIENT: {} } })).toEqual([
    "user has not tried BROKER on Moldau",
    "user has not tried CLIENT on Kafka",
  ]);
});

test("rejects probes that fail even with the nodes' credentials", () => {
  const broken = { ...reference, callers: { ...reference.callers, node: { CONTROLLER: {}, BROKER: others } } };
  expect(faultsOf({ kafka: recordedOf(broken), moldau: broken })).toEqual([
    "no probe on Kafka shows that a caller with the nodes' credentials joins",
    "no probe on Moldau shows that a caller with the nodes' credentials joins",
  ]);
});

test("rejects records in clear at a listener where Kafka has none", () => {
  expect(faultsWith({}, ["CONTROLLER", "BROKER"])).toEqual(["records travel in clear at CONTROLLER"]);
});
