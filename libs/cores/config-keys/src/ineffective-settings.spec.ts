import { settingsAgainstStored, settingsForOtherRoles } from "./ineffective-settings";

type Values = Record<string, string>;
const settings = (values: Values = {}) => new Map(Object.entries(values));

it("names the role that reads a key, unless the node has it or the value is the default", () => {
  const given = settings({
    "default.replication.factor": "2",
    "log.retention.hours": "1",
    "auto.create.topics.enable": "TRUE",
    "listener.name.external.ssl.client.auth": "required",
    "moldau.log.level": "debug",
  });
  expect(settingsForOtherRoles(given, ["broker"])).toEqual([
    "default.replication.factor has no effect on this node: set it on the nodes with the role controller",
    "listener.name.external.ssl.client.auth has no effect on this node: set it on the nodes with the role gateway",
  ]);
  expect(settingsForOtherRoles(given, ["broker", "gateway"])).toEqual([
    "default.replication.factor only applies to automatically created topics on this node: set it on the nodes with the role controller",
  ]);
  expect(settingsForOtherRoles(given, ["controller", "broker", "gateway"])).toEqual([]);
});

describe("stored values", () => {
  const warnings = (role: string, given: Values, clusterDefault: Values, own?: Values) =>
    settingsAgainstStored(
      { nodeId: 2, roles: [role], given: settings(given) },
      { own: settings(own), clusterDefault: settings(clusterDefault) },
    );

  it("are reported if they override another value of a key that the node reads", () => {
    const minIsr = (value: string) => ({ "min.insync.replicas": value });
    expect(warnings("broker", minIsr("2"), minIsr("1"))).toEqual([
      "min.insync.replicas=2 in the node's configuration has no effect: min.insync.replicas=1 is stored for the whole cluster; change that with moldau config set broker all min.insync.replicas=VALUE",
    ]);
    expect(warnings("broker", minIsr("2"), minIsr("02"))).toEqual([]);
    expect(warnings("broker", {}, minIsr("2"))).toEqual([]);
    expect(warnings("gateway", minIsr("2"), minIsr("1"))).toEqual([]);
  });

  it("also override a key in another unit", () => {
    const hours = { "log.retention.hours": "1" };
    expect(warnings("broker", hours, { "log.retention.ms": "3600000" })).toEqual([]);
    expect(warnings("broker", hours, {}, { "log.retention.ms": "5" })[0]).toMatch(
      /^log.retention.hours=1 .* log.retention.ms=5 is stored for node 2;/,
    );
  });

  it("are not shown if they are secret", () => {
    const password = (value: string) => ({ "listener.name.a.ssl.key.password": value });
    const [warning] = warnings("gateway", password("hunter1"), {}, password("hunter2"));
    expect(warning).toMatch(/ssl.key.password is stored/);
    expect(warning).not.toMatch(/hunter/);
  });

  it("are reported if they are for a node that does not read them", () => {
    expect(warnings("broker", {}, {}, { "max.connections": "5" })).toEqual([
      "the dynamic configuration of node 2: max.connections has no effect on this node: set it on the nodes with the role gateway",
    ]);
  });
});
