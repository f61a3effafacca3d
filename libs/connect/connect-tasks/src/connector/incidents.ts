import { createWorkloadReporter, type WorkloadReporter } from "@moldau/client";
import type { Log } from "@moldau/connect";
import type { Connector } from "./connector";

/** Stores the incidents of a task in its connector's workload record, as the worker's principal. */
export function storeIncidents({ name, common, scope }: Connector, log: Log = scope.log): WorkloadReporter {
  const { worker, redact } = scope;
  const reporter = createWorkloadReporter({
    client: worker.client,
    workload: { kind: "connector", name, service: worker.groupId },
    onProblem: (message) => log.warn(message),
  });
  scope.own({ close: () => reporter.close({ isClean: true }) });
  log.incidents = {
    open({ key, message, repair, topics, ifChanged }) {
      // A transform may route the records to other topics.
      const affected = common.transforms.length === 0 ? topics?.slice() : undefined;
      reporter.openIncident({ key, message: redact(message), repair: redact(repair), topics: affected }, { ifChanged });
    },
    resolve: (key) => reporter.resolveIncident(key),
  };
  return reporter;
}

/**
 * Waits until the incidents are stored, for one that no later run would report again. If the cluster does not support
 * incidents, only the warning in the log remains.
 * @throws if the cluster cannot be reached
 */
export async function ensureStored(reporter: WorkloadReporter, subject: string): Promise<void> {
  await reporter.flush();
  if (reporter.isBehind) throw new Error(`The cluster has not stored the incident for ${subject}.`);
}
