import { KafkaError } from "@moldau/base";
import { type RoleContext, storeWorkloadChanges } from "@moldau/host";
import { workloadOf } from "@moldau/metadata";
import { incident } from "@moldau/problems";

/** Each attempt waits for the controller. If all fail, the health checks still warn of the loss from its metric. */
const ATTEMPTS = 30;

/**
 * Opens a "lost-jobs" incident if the group is a declared queue. Only such a queue expects all of its records. Other share groups
 * may have been abandoned. Never rejects.
 */
export async function reportLostJobs(
  context: RoleContext<"broker">,
  { groupId, topic }: Record<"groupId" | "topic", string>,
): Promise<void> {
  const workload = { kind: "queue", name: groupId } as const;
  const record = workloadOf(context.observer.image, workload);
  if (record === undefined || record.target === "retired") return;
  const lost = { atMs: context.clock.nowMs(), ...incident("lost-jobs", { subject: topic, topics: [] }) };
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const { errorCode } = await storeWorkloadChanges(context, record.owner, [
      { action: "open-incident", workload, incident: lost },
    ]);
    if (errorCode !== KafkaError.REQUEST_TIMED_OUT) return;
  }
}
