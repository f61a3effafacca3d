import { loadConfig } from "@moldau/config";
import { aclPolicyRecord, imageOf } from "@moldau/metadata";
import { differingSettings } from "@moldau/health";
import { settingDigests } from "./common-settings";

const secured = { "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "super.users": "User:b; User:a" };
const policy = aclPolicyRecord({ superUsers: ["User:a", "User:b"], opensUncovered: false });
const image = imageOf([policy], { offset: 1, epoch: 1 });

function warningsFor(...nodes: [roles: string, keys?: Record<string, string>][]): string[] {
  const digests = nodes.flatMap(([roles, keys], i) => {
    const config = loadConfig({ overrides: new Map(Object.entries({ "process.roles": roles, ...keys })) });
    return settingDigests({ nodeId: i + 1, config }, image);
  });
  return differingSettings(digests).map(({ message }) => message.split(";")[0]!);
}

it("reports nothing for inherited settings, or for keys that a role does not read", () => {
  expect(warningsFor(["controller", secured], ["gateway"], ["broker", { "moldau.durability": "fsync" }])).toEqual([]);
});

it("names the key and the nodes on each side", () => {
  expect(warningsFor(["broker"], ["broker", { "moldau.durability": "fsync" }], ["broker"])).toEqual([
    "moldau.durability differs between nodes 1, 3 and node 2",
  ]);
  expect(warningsFor(["controller", secured], ["controller"])).toEqual([
    "authorizer.class.name differs between node 1 and node 2",
  ]);
  const other = { ...secured, "super.users": "User:c", "delegation.token.secret.key": "secret" };
  expect(warningsFor(["gateway"], ["gateway", other])).toEqual([
    "delegation.token.secret.key differs between node 1 and node 2",
    "super.users differs between node 1 and node 2",
  ]);
});

it.each([
  ["ssl.principal.mapping.rules", "listener.name.plaintext.", "RULE:^CN=(.*)$/$1/"],
  ["sasl.oauthbearer.sub.claim.name", "listener.name.plaintext.oauthbearer.", "email"],
])("compares %s for the node, and for listeners of the same name", (key, prefix, value) => {
  const listeners = "PLAINTEXT://:9092";
  const overriding = { listeners, [prefix + key]: value };
  expect(warningsFor(["gateway", { listeners }], ["gateway", { listeners, [key]: value }])).toEqual([
    `${key} differs between node 1 and node 2`,
  ]);
  expect(
    warningsFor(
      ["gateway", { listeners }],
      ["gateway", overriding],
      ["gateway", { listeners: "OTHER://:9092", "listener.security.protocol.map": "OTHER:PLAINTEXT" }],
    ),
  ).toEqual([`${key} of listener PLAINTEXT differs between node 1 and node 2`]);
});

it("reports super users that a node without an authorizer ignores", () => {
  const gateways = ["User:a;User:b", "User:c"].map((names) => ({ "super.users": names }));
  expect(warningsFor(["controller", secured], ["gateway", gateways[0]!], ["gateway", gateways[1]!])).toEqual([
    "super.users differs between nodes 1, 2 and node 3",
  ]);
});
