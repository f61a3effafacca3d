import { KafkaError } from "@moldau/base";
import { openIncidentsOf, WORKLOAD_TITLES, type WorkloadRecord } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { unless } from "../backup-error";
import { forEachAbortable, type Watcher } from "../work";

/** A workload declares itself again when it starts, so only its incidents are missed if the cluster rejects its record. */
export async function writeWorkloads(
  admin: Admin,
  records: readonly WorkloadRecord[],
  watcher: Watcher,
): Promise<void> {
  await forEachAbortable(records, watcher, async (workload) => {
    const copying = admin.changeWorkload({ action: "copy", workload, record: workload });
    const isStored = await unless(copying, KafkaError.CLUSTER_AUTHORIZATION_FAILED, KafkaError.POLICY_VIOLATION);
    for (const incident of openIncidentsOf(workload)) {
      // The cluster keeps a record of its own, if it has one, but the damage is in the restored data.
      if (isStored) await admin.changeWorkload({ action: "open-incident", workload, incident });
      else
        watcher.onWarning?.(
          `the cluster has not stored an incident of the ${WORKLOAD_TITLES[workload.kind]} ${JSON.stringify(workload.name)}: ${JSON.stringify(incident.message)}`,
        );
    }
  });
}
