import { groupSettings } from "./group-settings";

const of = (properties: Record<string, string>) => groupSettings(new Map(Object.entries(properties)));

it("accepts the keys of each group protocol", () => {
  expect(of({})).toMatchObject({ groupProtocol: "classic" });
  expect(of({ "session.timeout.ms": "9000", "group.instance.id": "a" })).toMatchObject({
    sessionTimeoutMs: 9000,
    groupInstanceId: "a",
  });
  expect(of({ "group.protocol": "CONSUMER", "group.remote.assignor": "range" })).toMatchObject({
    groupProtocol: "consumer",
    serverAssignor: "range",
  });
});

it("rejects keys of the other protocol with Kafka's error texts", () => {
  expect(() =>
    of({ "group.protocol": "consumer", "session.timeout.ms": "45000", "heartbeat.interval.ms": "1" }),
  ).toThrow("heartbeat.interval.ms, session.timeout.ms cannot be set when group.protocol=CONSUMER");
  expect(() => of({ "group.remote.assignor": "range" })).toThrow(
    "group.remote.assignor cannot be set when group.protocol=CLASSIC",
  );
  expect(() => of({ "group.protocol": "newer" })).toThrow(
    "Invalid value newer for configuration group.protocol: String must be one of: (case insensitive) CLASSIC, CONSUMER",
  );
  expect(() => of({ "partition.assignment.strategy": "org.x.StickyAssignor" })).toThrow("only RangeAssignor");
});

it("treats blank values as unset, and rejects a time that is not a number", () => {
  const blanks = { "partition.assignment.strategy": "", "session.timeout.ms": " ", "group.remote.assignor": "" };
  expect(of({ "group.protocol": "consumer", ...blanks })).toEqual({ groupProtocol: "consumer" });
  expect(() => of({ "session.timeout.ms": "45s" })).toThrow(
    "Invalid value 45s for configuration session.timeout.ms: Not a number of type INT",
  );
});
