// What is compared with logins and ACLs, and the configurations for it.
import type { Scenario } from "../scenarios/scenario";
import { accountScenarios } from "./accounts";
import { clusterRights } from "./cluster";
import { expressionRights, groupRights, transactionRights } from "./groups";
import { loginScenario, reauthenticationScenario } from "./logins";
import { recordRights } from "./records";
import { openRules, ruleScenarios } from "./rules";
import { streamsGroupRights } from "./streams-groups";
import { shareGroupRights } from "./share-groups";
import { tokenScenario } from "./tokens";
import { configRights, topicRights } from "./topics";

export const securedRounds: readonly {
  readonly title: string;
  readonly options: Record<string, string>;
  readonly scenarios: readonly Scenario[];
}[] = [
  {
    title: "nobody may do anything without an ACL",
    options: {},
    scenarios: [
      ...ruleScenarios,
      recordRights,
      topicRights,
      configRights,
      groupRights,
      expressionRights,
      streamsGroupRights,
      transactionRights,
      clusterRights,
      shareGroupRights,
      ...accountScenarios,
      tokenScenario,
      loginScenario,
    ],
  },
  {
    title: "allow.everyone.if.no.acl.found, connections.max.reauth.ms",
    options: { "allow.everyone.if.no.acl.found": "true", "connections.max.reauth.ms": "3600000" },
    scenarios: [openRules, reauthenticationScenario],
  },
];
