import { clusterScenarios } from "./cluster";
import { configScenarios } from "./configs";
import { groupScenarios } from "./groups";
import { longScenarios } from "./longs";
import { recordScenarios } from "./records";
import type { Scenario } from "./scenario";
import { streamsGroupScenarios } from "./streams-groups";
import { shareGroupScenarios } from "./share-groups";
import { shareSessionScenarios } from "./share-sessions";
import { topicScenarios } from "./topics";
import { transactionScenarios } from "./transactions";

export const allScenarios: readonly Scenario[] = [
  ...topicScenarios,
  ...recordScenarios,
  ...groupScenarios,
  ...transactionScenarios,
  ...clusterScenarios,
  ...configScenarios,
  ...streamsGroupScenarios,
  ...shareGroupScenarios,
  ...shareSessionScenarios,
  ...longScenarios,
];
