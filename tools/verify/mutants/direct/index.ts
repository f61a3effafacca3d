import { scenarios as brokerScenarios } from "./broker";
import { scenarios as controlScenarios } from "./control";
import { scenarios as controllerScenarios } from "./controller";
import { scenarios as coordinatorScenarios } from "./coordinator";
import { scenarios as gatewayScenarios } from "./gateway";
import { scenarios as partitionScenarios } from "./partition";
import { scenarios as queueScenarios } from "./queues";
import { scenarios as raftScenarios } from "./raft";
import { scenarios as replicationScenarios } from "./replication";
import type { Scenario } from "./scenario";
import { scenarios as shardScenarios } from "./shards";
import { scenarios as storageScenarios } from "./storage";
import { scenarios as tieringScenarios } from "./tiering";
import { scenarios as transactionScenarios } from "./transactions";

/** Scenarios by file and name. A mutant names the one that finds it if random runs are unlikely to. */
export const scenarioFiles: Readonly<Record<string, Readonly<Record<string, Scenario>>>> = {
  broker: brokerScenarios,
  control: controlScenarios,
  controller: controllerScenarios,
  coordinator: coordinatorScenarios,
  gateway: gatewayScenarios,
  partition: partitionScenarios,
  queues: queueScenarios,
  raft: raftScenarios,
  replication: replicationScenarios,
  shards: shardScenarios,
  storage: storageScenarios,
  tiering: tieringScenarios,
  transactions: transactionScenarios,
};

/** The file of a scenario. @throws Error if there is none */
export function fileOf(scenario: string): string {
  const found = Object.entries(scenarioFiles).find(([, scenarios]) => Object.hasOwn(scenarios, scenario));
  if (found === undefined) throw new Error(`no file of tools/verify/mutants/direct has the scenario "${scenario}"`);
  return found[0];
}
