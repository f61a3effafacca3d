// A standby cluster copies the connectors of its source, and only one of the two may run them. The source has no credentials
// for its standby, so the standby reports to it whether it is still following, or has taken over.
import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorNote, StandbyReport } from "@moldau/extensions";
import { connectConfigTopics, isReadOnly, type MetadataImage, type Mirror, mirroredTopicOf } from "@moldau/metadata";
import { grantRemedy } from "../access/notes";
import { messageOf, MirrorError } from "../mirror-error";
import type { Session } from "../session";

/** Returns one report for each topic of the mirror that has the configurations of connectors. */
export function standbyReports(image: MetadataImage, { name, options }: Mirror): StandbyReport[] {
  return [...connectConfigTopics(image)].flatMap((topic): StandbyReport[] => {
    const mirrored = mirroredTopicOf(image, image.topicsByName.get(topic)?.id ?? "");
    if (mirrored?.mirror !== name) return [];
    const state = isReadOnly(mirrored) ? "following" : "taken-over";
    const primaryWaits = options.primaryWaits ?? false;
    return [{ clusterId: image.clusterId, mirror: name, topicId: mirrored.sourceTopicId, state, primaryWaits }];
  });
}

/** Sends this standby's reports to the source, also while the mirror is paused and after a takeover. */
export async function reportToSource(session: Session): Promise<MirrorNote[]> {
  const { local, name, source } = session;
  const reports = standbyReports(local.image, session.mirror);
  if (reports.length === 0) return [];
  // After a takeover, the source may be gone.
  if (reports.every(({ state }) => state !== "following"))
    return send(session, reports).then(
      () => [],
      () => [],
    );
  const isKnown = await send(session, reports).then(
    () => true,
    (error: unknown) => {
      const isDenied = hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED);
      if (hasCode(error, KafkaError.INVALID_REQUEST))
        throw new MirrorError(
          `The source rejects this standby's reports (${messageOf(error)}). If it is older than Moldau 0.7, upgrade it.`,
        );
      if (!isDenied && !hasCode(error, KafkaError.UNSUPPORTED_VERSION)) throw error;
      if (!session.mirror.options.primaryWaits) return false;
      throw new MirrorError(
        isDenied ? grantRemedy(source, ["Describe"], "cluster") : "--primary-waits needs a source that is Moldau.",
      );
    },
  );
  if (session.mirror.options.primaryWaits) return [];
  const message = isKnown
    ? `After a failover, the source's connectors start again if this cluster cannot reach the source within 20 seconds of its return. To prevent that, run moldau mirror update ${name} --primary-waits.`
    : "After a failover, the source's connectors start again when it returns. To prevent that, the source must be Moldau, and the mirror's user needs Describe on the cluster.";
  return [{ level: "info", kind: "source", subject: "", message }];
}

async function send(session: Session, reports: readonly StandbyReport[]): Promise<void> {
  const { local, name, source } = session;
  // This request verifies that the addresses still lead to the source.
  await source.refresh([]);
  for (const report of reports) {
    // The source responds with a question if it needs a report that is known to be current. The second report is made from
    // fresh metadata, and confirms that question.
    const { question } = await source.admin.mirror({ action: "report", report });
    if (question === undefined) continue;
    await local.synchronize(name);
    const current = standbyReports(local.image, session.mirror).find(({ topicId }) => topicId === report.topicId);
    if (current) await source.admin.mirror({ action: "report", report: { ...current, confirms: question } });
  }
}
