import type { HealthFinding } from "@moldau/extensions";
import type { BrokerLogDirs } from "@moldau/client";
import { findingsFor, worstFirst } from "./health-checks";

const FINDINGS_MAX = 20;

/** Replicas with corrupt or missing records, each with its remedy. Records that no running replica has are unavailable. */
export function damageFindings(logDirs: readonly BrokerLogDirs[]): HealthFinding[] {
  const findings = logDirs.flatMap(({ brokerId, dirs }) =>
    dirs
      .flatMap(({ replicas }) => replicas)
      .flatMap(({ topic, partition, damage }): HealthFinding[] => {
        if (!damage) return [];
        const offsets = `${damage.from}-${damage.to - 1}`;
        const what = `${topic}-${partition} is damaged on broker ${brokerId} within offsets ${offsets}`;
        const about = { check: "replication", subject: topic } as const;
        if (damage.state === "repairing")
          return [{ ...about, level: "degraded", message: `${what}, and is being repaired` }];
        const remedy =
          damage.state === "waiting"
            ? "no reachable replica has these records: start the brokers of its other replicas"
            : "no replica has these records: restore the segment's file while the broker is stopped";
        const accept = `moldau topic alter ${topic} --config moldau.accept.lost.offsets=${partition}:${offsets}`;
        return [
          { ...about, level: "unhealthy", message: `${what}, and ${remedy}, or accept the loss with \`${accept}\`` },
        ];
      }),
  );
  const shown = worstFirst(findings).slice(0, FINDINGS_MAX);
  if (shown.length === findings.length) return shown;
  return [...shown, ...findingsFor(["replication"], "degraded", `${findings.length} replicas are damaged in all`)];
}
