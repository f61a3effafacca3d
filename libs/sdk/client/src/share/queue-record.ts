import type { WorkloadDeclaration, WorkloadReporter, ClientOptions } from "../api";
import { clientOptionsOf } from "../options";
import { createWorkloadReporter } from "../workload-reporter";

interface Queue {
  readonly groupId: string;
  readonly topics: readonly string[];
}

export function declarationOfQueue({ groupId, topics }: Queue): WorkloadDeclaration {
  return { groups: [groupId], inputs: [...topics], outputs: [], stateTopics: [] };
}

/** Declares that the queue should have a worker, until the reporter is closed cleanly. */
export function declareQueue(options: ClientOptions & Queue): WorkloadReporter {
  const reporter = createWorkloadReporter({
    client: clientOptionsOf(options),
    workload: { kind: "queue", name: options.groupId },
  });
  reporter.declare(declarationOfQueue(options));
  return reporter;
}
