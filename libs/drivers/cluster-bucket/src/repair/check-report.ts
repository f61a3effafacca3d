import type { CheckReport } from "./check-bucket";
import type { Finding } from "./finding";

const ADVICE: Partial<Record<Finding["outcome"], string>> = {
  repairable: "moldau bucket repair rebuilds the repairable objects. A restore does not need that.",
  lost:
    "Put the lost objects back if the store keeps versions. If the brokers still have their disks, run moldau cluster upload --verify.\n" +
    "Otherwise moldau bucket repair --accept-loss continues without them. It never abandons an archived object.",
};

export function checkReportText({ partitions, sizeBytes, findings, deletedTopics }: CheckReport): string {
  const outcomes = new Set(findings.map(({ outcome }) => outcome));
  const lines = [
    `Partitions       ${partitions}`,
    `Bytes            ${sizeBytes}`,
    `Damaged objects  ${findings.length}`,
    ...deletedTopics.map(
      ({ name, id, deletedMs }) => `Deleted topic    ${name} (id ${id}, ${new Date(deletedMs).toISOString()})`,
    ),
    ...findings.map(({ outcome, partition = "cluster", key, defect }) => `${outcome}: ${partition}: ${key} ${defect}`),
    ...[...outcomes].flatMap((outcome) => ADVICE[outcome] ?? []),
  ];
  return `${lines.join("\n")}\n`;
}
