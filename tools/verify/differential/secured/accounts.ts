// The APIs of ACLs and accounts themselves: valid, invalid and unknown entries, duplicates.
import { ApiKey } from "@moldau/protocol";
import { saltPassword, type ScramMechanism } from "@moldau/sasl";
import { scenario } from "../scenarios/scenario";
import type { Stage } from "../stage";
import { settled } from "./rights";

const [topic, group, cluster] = [2, 3, 4];
const acl = {
  resourceType: topic,
  resourceName: "a-orders",
  resourcePatternType: 3,
  principal: "User:ann",
  host: "*",
  operation: 3,
  permissionType: 3,
};
const anything = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: "User:ann",
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

/** Fields of an ACL that the API refuses, or takes in spite of appearances. */
const oddCreations: Readonly<Record<string, object>> = {
  "resource type any": { resourceType: 1 },
  "resource type 0": { resourceType: 0 },
  "resource type 99": { resourceType: 99 },
  "empty name": { resourceName: "" },
  "bad topic name": { resourceName: "a/b" },
  "cluster by another name": { resourceType: cluster, resourceName: "cluster-2" },
  "pattern type any": { resourcePatternType: 1 },
  "pattern type match": { resourcePatternType: 2 },
  "pattern type 0": { resourcePatternType: 0 },
  "prefix on the cluster": { resourceType: cluster, resourceName: "kafka", resourcePatternType: 4 },
  "principal without a type": { principal: "ann" },
  "empty principal": { principal: "" },
  "principal of an unknown type": { principal: "Robot:ann" },
  "principal without a name": { principal: "User:" },
  "empty host": { host: "" },
  "operation any": { operation: 1 },
  "operation 0": { operation: 0 },
  "operation 99": { operation: 99 },
  "operation that the type does not have": { operation: 12 },
  "permission any": { permissionType: 1 },
  "permission 0": { permissionType: 0 },
  "a user": { resourceType: 7, resourceName: "User:bob", operation: 13 },
  "a user without a type": { resourceType: 7, resourceName: "bob", operation: 13 },
  "a token": { resourceType: 6, resourceName: "token", operation: 8 },
};

const filters: Readonly<Record<string, object>> = {
  everything: {},
  "by type": { resourceTypeFilter: group },
  "by name": { resourceNameFilter: "a-orders" },
  "literal only": { resourceNameFilter: "a-orders", patternTypeFilter: 3 },
  "prefixes only": { patternTypeFilter: 4 },
  matching: { resourceNameFilter: "a-orders", patternTypeFilter: 2 },
  "matching an unknown name": { resourceNameFilter: "a-nowhere", patternTypeFilter: 2 },
  "by host": { hostFilter: "127.0.0.1" },
  "by an empty host": { hostFilter: "" },
  "by operation": { operation: 4 },
  "by all operations": { operation: 2 },
  "by permission": { permissionType: 2 },
  "unknown principal": { principalFilter: "User:nobody" },
  "empty name": { resourceNameFilter: "" },
  "type 0": { resourceTypeFilter: 0 },
  "type 99": { resourceTypeFilter: 99 },
  "pattern type 0": { patternTypeFilter: 0 },
  "operation 0": { operation: 0 },
  "operation 99": { operation: 99 },
  "permission 0": { permissionType: 0 },
};

const password = (mechanism: ScramMechanism, text: string, iterations: number) => {
  const salt = Buffer.from(`salt of ${text}`);
  return { salt, saltedPassword: saltPassword(mechanism, text, salt, iterations), iterations };
};
const mechanismCodes = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 } as const;

const describeUsers = (stage: Stage, label: string, ...names: string[]) =>
  stage.each(ApiKey.DescribeUserScramCredentials, label, { users: names.map((name) => ({ name })) });

export const accountScenarios = [
  scenario("ACLs", async (stage) => {
    const create = (label: string, ...creations: object[]) =>
      stage.each(ApiKey.CreateAcls, label, { creations: creations.map((each) => ({ ...acl, ...each })) });
    await create("one", {});
    await create("again", {});
    await create("duplicate entry", { operation: 4 }, { operation: 4 });
    await create("prefix and star", { resourcePatternType: 4 }, { resourceName: "*" }, { permissionType: 2 });
    await create("other types", { resourceType: group }, { resourceType: cluster, resourceName: "kafka-cluster" });
    await create("for an address", { host: "127.0.0.1" });
    for (const [label, odd] of Object.entries(oddCreations)) await create(label, odd);
    await create("good and bad", { operation: 7 }, { resourceName: "" });
    await create("none");
    await settled(stage);
    for (const [label, filter] of Object.entries(filters)) {
      await stage.each(ApiKey.DescribeAcls, label, { ...anything, ...filter });
    }
    const remove = (label: string, ...wanted: object[]) =>
      stage.each(ApiKey.DeleteAcls, label, { filters: wanted.map((filter) => ({ ...anything, ...filter })) });
    await remove("nothing matches", { principalFilter: "User:nobody" });
    await remove("twice", { operation: 4 }, { operation: 4 });
    for (const label of ["type 0", "pattern type 0", "operation 0", "operation 99", "permission 0"]) {
      await remove(label, filters[label]!);
    }
    await remove("matching", { resourceNameFilter: "a-orders-1", patternTypeFilter: 2 });
    await remove("good and bad", { permissionType: 2 }, { operation: 0 });
    await remove("everything", {}, { principalFilter: "User:" }, { principalFilter: "Robot:ann" });
    await remove("none");
    await settled(stage);
    await stage.each(ApiKey.DescribeAcls, "nothing is left", anything);
  }),
  scenario("SCRAM users", async (stage) => {
    const set = (name: string, mechanism: ScramMechanism, text: string, iterations = 4096) => ({
      name,
      mechanism: mechanismCodes[mechanism],
      ...password(mechanism, text, iterations),
    });
    const alter = (label: string, upsertions: object[], deletions: object[] = []) =>
      stage.each(ApiKey.AlterUserScramCredentials, label, { upsertions, deletions });
    const login = (label: string, username: string, text: string, mechanism: ScramMechanism = "SCRAM-SHA-256") =>
      stage.login(label, { mechanism, username, password: text });
    await alter("one", [set("ann", "SCRAM-SHA-256", "a-secret")]);
    await alter("another mechanism", [set("ann", "SCRAM-SHA-512", "a-secret")]);
    await alter("two users", [set("bob", "SCRAM-SHA-256", "b-secret"), set("carl=,", "SCRAM-SHA-256", "c-secret")]);
    await alter("no ASCII", [set("jürgen", "SCRAM-SHA-256", "grün")]);
    await alter("duplicate entry", [set("dora", "SCRAM-SHA-256", "1"), set("dora", "SCRAM-SHA-256", "2")]);
    await alter("set and removed", [set("bob", "SCRAM-SHA-256", "3")], [{ name: "bob", mechanism: 1 }]);
    await alter("one set, one removed", [set("bob", "SCRAM-SHA-512", "b-secret")], [{ name: "bob", mechanism: 1 }]);
    await alter("too few iterations", [set("eve", "SCRAM-SHA-256", "e", 4095)]);
    await alter("too many iterations", [set("eve", "SCRAM-SHA-256", "e", 16_385)]);
    await alter("most iterations", [set("finn", "SCRAM-SHA-256", "f", 16_384)]);
    await alter("mechanism 0", [{ ...set("eve", "SCRAM-SHA-256", "e"), mechanism: 0 }]);
    await alter("mechanism 9", [{ ...set("eve", "SCRAM-SHA-256", "e"), mechanism: 9 }]);
    await alter("empty name", [set("", "SCRAM-SHA-256", "e")]);
    await alter("good and bad", [set("gina", "SCRAM-SHA-256", "g"), set("", "SCRAM-SHA-256", "e")]);
    await alter("remove an unknown one", [], [{ name: "nobody", mechanism: 1 }]);
    await alter("remove an empty name", [], [{ name: "", mechanism: 1 }]);
    await alter("remove mechanism 9", [], [{ name: "ann", mechanism: 9 }]);
    await alter("nothing", []);
    await settled(stage);
    await stage.each(ApiKey.DescribeUserScramCredentials, "all", { users: null });
    await describeUsers(stage, "none");
    await describeUsers(stage, "some", "ann", "carl=,");
    await describeUsers(stage, "unknown", "nobody", "ann");
    await describeUsers(stage, "duplicate entry", "ann", "ann", "bob");
    await describeUsers(stage, "empty name", "");
    await login("SCRAM-SHA-256", "ann", "a-secret");
    await login("SCRAM-SHA-512", "ann", "a-secret", "SCRAM-SHA-512");
    await login("special characters", "carl=,", "c-secret");
    await login("no ASCII", "jürgen", "grün");
    await login("most iterations", "finn", "f");
    await login("wrong password", "ann", "b-secret");
    await login("unknown user", "nobody", "b-secret");
    await login("another mechanism than its own", "bob", "b-secret");
    await login("name in capitals", "ANN", "a-secret");
    await stage.login("with PLAIN", { mechanism: "PLAIN", username: "ann", password: "a-secret" });
    await alter("new password", [set("ann", "SCRAM-SHA-256", "new-secret")]);
    await settled(stage);
    await login("old password", "ann", "a-secret");
    await login("new password", "ann", "new-secret");
    await alter("removed", [], [{ name: "ann", mechanism: 1 }]);
    await settled(stage);
    await login("removed", "ann", "new-secret");
    await login("removed, by its other mechanism", "ann", "a-secret", "SCRAM-SHA-512");
  }),
];
