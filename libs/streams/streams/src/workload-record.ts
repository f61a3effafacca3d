// Keeps an application's workload record: the entry in the cluster that lists its groups, topics and incidents.
import { createWorkloadReporter, type WorkloadDeclaration } from "@moldau/client";
import type { TopologyPlan } from "@moldau/topology";
import { incident, STREAMS_WARNINGS } from "@moldau/problems";
import type { TopologyOptions } from "./api/options";
import type { StreamsWarning } from "./api/status";
import { emitWarning } from "./runtime/hosted-topology";
import type { RuntimeSettings } from "./settings";
interface Application {
  readonly runtime: RuntimeSettings;
  readonly topology: TopologyOptions;
}

export interface RecordedApplication extends Application {
  readonly recorded: () => Promise<void> | undefined;
}

/**
 * Returns the settings with which an application keeps its workload record, and stores a loss as an incident before it
 * commits. After the application has ended, `recorded` waits until the record shows that.
 */
export function withWorkloadRecord(plan: TopologyPlan, { runtime, topology }: Application): RecordedApplication {
  const { applicationId: name } = plan;
  const onProblem = (message: string) =>
    emitWarning(runtime.onWarning, { code: "RETRY", applicationId: name, message });
  const reporter = createWorkloadReporter({ client: runtime.client, workload: { kind: "streams", name }, onProblem });
  let hasRun = false;
  let closed: Promise<void> | undefined;

  const onWarning = (warning: StreamsWarning): void => {
    const declared = STREAMS_WARNINGS[warning.code];
    if ("incident" in declared && !warning.isLossless)
      reporter.openIncident(incident(declared.incident, { message: warning.message, applicationId: name }), {
        ifChanged: warning.damagedPartition !== undefined,
      });
    emitWarning(runtime.onWarning, warning);
  };
  const onStateChange: TopologyOptions["onStateChange"] = (state, previous) => {
    if (state === "NOT_RUNNING" || state === "ERROR") closed = reporter.close({ isClean: state === "NOT_RUNNING" });
    if (!hasRun && (state === "REBALANCING" || state === "RUNNING")) {
      hasRun = state === "RUNNING";
      // A version that cannot start must not replace the topics of the running one.
      reporter.declare(declarationOf(plan, { runtime, topology }), { ifAbsent: !hasRun });
    }
    return topology.onStateChange?.(state, previous);
  };
  return {
    runtime: { ...runtime, onWarning, beforeCommit: () => reporter.flush() },
    topology: { ...topology, onStateChange },
    recorded: () => closed,
  };
}

function declarationOf(plan: TopologyPlan, { runtime, topology: options }: Application): WorkloadDeclaration {
  const { applicationId, subtopologies, globalStores } = plan;
  const stateTopics = stateTopicsOf(plan);
  const external = (topics: (string | undefined)[]) =>
    topics.filter((name): name is string => name !== undefined && !stateTopics.includes(name));
  return {
    groups: [...new Set([applicationId, runtime.groupId])],
    inputs: external([
      ...subtopologies.flatMap((each) => each.sourceTopics),
      ...globalStores.map(({ topic }) => topic),
    ]),
    outputs: external([
      ...subtopologies.flatMap((each) => each.sinkTopics),
      options.deadLetterTopic,
      options.lateRecordTopic,
    ]),
    stateTopics,
    replicationFactor: options.replicationFactor,
    isPartial: subtopologies.some((each) => each.hasDynamicSinks),
  };
}

function stateTopicsOf({ subtopologies, repartitionTopics }: TopologyPlan): string[] {
  const changelogs = subtopologies.flatMap(({ stores }) => stores.flatMap(({ changelog }) => changelog ?? []));
  return [...repartitionTopics, ...changelogs].map(({ name }) => name);
}
