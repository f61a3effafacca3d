// How ACLs are decided: patterns, hosts, principals, precedence. One request, which shows what a user may do with some topics.
import { ApiKey } from "@moldau/protocol";
import { plainLogin } from "../login";
import { scenario } from "../scenarios/scenario";
import type { Stage } from "../stage";
import { aclOf, createAcls, grant, passwordOf, type Right, stageWith, userWith } from "./rights";

const names = ["p-orders", "p-orders-eu", "p-other", "q-orders"];

/** What the user may do with each topic, as the bits of Metadata. */
const bits = (stage: Stage, label: string) =>
  stage.ask(ApiKey.Metadata, 12, label, {
    topics: names.map((name) => ({ name })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
    includeClusterAuthorizedOperations: true,
  });

const rules: Readonly<Record<string, readonly Right[]>> = {
  nothing: [],
  literal: ["Read Topic p-orders"],
  prefix: ["Read Topic p-orders*"],
  "prefix of all": ["Read Topic p*"],
  star: ["Read Topic *"],
  "literal and prefix": ["Read Topic p-orders", "Write Topic p-*"],
  "prefix denied in a star": ["All Topic *", "Deny Read Topic p-*"],
  "literal allowed in a denied prefix": ["Read Topic p-orders", "Deny Read Topic p-*"],
  "prefix allowed, literal denied": ["Read Topic p-*", "Deny Read Topic p-orders"],
  "all denied, one allowed": ["Read Topic p-orders", "Deny All Topic *"],
  "Describe denied, Read allowed": ["Read Topic p-*", "Deny Describe Topic p-orders"],
  "Read denied, Describe allowed": ["Describe Topic p-*", "Deny Read Topic p-orders"],
  "Write includes Describe": ["Write Topic p-orders"],
  "Delete includes Describe": ["Delete Topic p-orders"],
  "Alter includes Describe": ["Alter Topic p-orders"],
  "Create does not": ["Create Topic p-orders"],
  "AlterConfigs includes DescribeConfigs": ["AlterConfigs Topic p-orders", "Describe Topic p-orders"],
  "AlterConfigs alone": ["AlterConfigs Topic p-orders"],
  "DescribeConfigs denied": ["AlterConfigs Topic p-*", "Describe Topic p-*", "Deny DescribeConfigs Topic p-orders"],
  "for this address": ["Read Topic p-* from 127.0.0.1"],
  "for another address": ["Read Topic p-* from 127.0.0.9"],
  "denied for this address": ["Read Topic p-*", "Deny Read Topic p-orders from 127.0.0.1"],
  "denied for another address": ["Read Topic p-*", "Deny Read Topic p-orders from 127.0.0.9"],
  "cluster, all": ["All Cluster"],
  "cluster, one denied": ["All Cluster", "Deny Create Cluster", "Read Topic *"],
  "another type": ["All Group p-orders", "All TransactionalId *"],
};

export const ruleScenarios = [
  scenario("rules", async (stage) => {
    for (const name of names) await stage.topic(name);
    await grant(stage, Object.values(rules));
    await bits(stage, "super user");
    for (const [label, rights] of Object.entries(rules)) {
      const user = stageWith(stage, rights);
      await bits(user, label);
      user.close();
      if (!rights.some((right) => right.includes(" from "))) continue;
      const elsewhere = stageWith(stage, rights, "127.0.0.9");
      await bits(elsewhere, `${label}, from 127.0.0.9`);
      elsewhere.close();
    }
  }),
  scenario("principals and patterns", async (stage) => {
    const user = userWith(["Describe Topic p-rules-*"]);
    const topic = aclOf("Read Topic p-orders", `User:${user}`);
    const steps: Readonly<Record<string, Record<string, unknown>>> = {
      "name in capitals": { ...topic, principal: `User:${user.toUpperCase()}` },
      "another type of principal": { ...topic, principal: `Group:${user}` },
      "type in small letters": { ...topic, principal: `user:${user}` },
      "star in the name": { ...topic, principal: "User:u*" },
      "pattern with a star in it": { ...topic, resourceName: "p-*" },
      "prefix that is a star": { ...topic, resourceName: "*", resourcePatternType: 4 },
      "name of the host": { ...topic, host: "localhost" },
      "range of addresses": { ...topic, host: "127.0.0.0/8" },
      everybody: { ...topic, principal: "User:*", operation: 4 },
      "the user": topic,
      "everybody is denied": { ...topic, principal: "User:*", permissionType: 2 },
      "the super user is denied": { ...topic, principal: "User:root", resourceName: "*", permissionType: 2 },
    };
    for (const [label, acl] of Object.entries(steps)) {
      await createAcls(stage, [acl]);
      const as = stage.as(plainLogin(user, passwordOf(user)));
      await bits(as, label);
      as.close();
      await bits(stage, `${label}: super user`);
    }
    // Removes those that hold for everybody.
    await stage.ask(ApiKey.DeleteAcls, 3, "clean up", {
      filters: Object.values(steps).map((acl) => ({
        resourceTypeFilter: acl["resourceType"],
        resourceNameFilter: acl["resourceName"],
        patternTypeFilter: acl["resourcePatternType"],
        principalFilter: acl["principal"],
        hostFilter: acl["host"],
        operation: acl["operation"],
        permissionType: acl["permissionType"],
      })),
    });
  }),
];

/** With `allow.everyone.if.no.acl.found`: only where no ACL covers the resource, for whatever principal. */
export const openRules = scenario("everyone if no ACL is found", async (stage) => {
  for (const name of names) await stage.topic(name);
  const idempotent = { transactionalId: null, transactionTimeoutMs: 60_000 };
  await stage.until(ApiKey.InitProducerId, 5, idempotent, ({ errorCode }) => errorCode === 0);
  const user = stageWith(stage, []);
  await bits(user, "no ACLs");
  const steps: readonly Right[] = [
    "Read Topic p-orders",
    "Deny Write Topic p-other",
    "Read Topic p-orders-*",
    "Describe Cluster",
    "Read Topic *",
  ];
  for (const right of steps) {
    await createAcls(stage, [aclOf(right, "User:somebody")]);
    await bits(user, `somebody has: ${right}`);
    await user.each(
      ApiKey.InitProducerId,
      `somebody has: ${right}`,
      { transactionalId: null, transactionTimeoutMs: 60_000 },
      { from: 5 },
    );
  }
  user.close();
});
