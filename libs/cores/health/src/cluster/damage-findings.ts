import type { HealthFinding } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import type { BrokerLogDirs } from "./health-facts";
import { worstFirst } from "./health-checks";

const FINDINGS_MAX = 20;

/** Replicas with corrupt or missing records, each with its remedy. Records that no running replica has are unavailable. */
export function damageFindings(logDirs: readonly BrokerLogDirs[]): HealthFinding[] {
  const findings = logDirs.flatMap(({ brokerId, dirs }) =>
    dirs
      .flatMap(({ replicas }) => replicas)
      .flatMap(({ topic, partition, damage }): HealthFinding[] => {
        if (!damage) return [];
        const facts = { subject: topic, topic, partition, brokerId, ...damage };
        if (damage.state === "repairing") return [finding("replica-repairing", facts)];
        return [finding(damage.state === "waiting" ? "replica-awaits-repair" : "replica-beyond-repair", facts)];
      }),
  );
  const shown = worstFirst(findings).slice(0, FINDINGS_MAX);
  if (shown.length === findings.length) return shown;
  return [...shown, finding("many-replicas-damaged", { count: findings.length })];
}
