// Prints the findings.
import { table } from "../../verify/chaos/verdicts/verdict";
import type { Finding } from "./measure";

export function sizeText(bytes: number): string {
  if (bytes < 10_000) return `${bytes} B`;
  return bytes < 1e6 ? `${Math.round(bytes / 1e3)} KB` : `${(bytes / 1e6).toFixed(1)} MB`;
}

/** The longest turn first. */
export function findingTable(findings: readonly Finding[]): string {
  return table(
    ["API", "request", "answer", "longest turn, ms", "garbage collection, ms", "function"],
    [...findings]
      .sort((a, b) => b.ownMs - a.ownMs)
      .map(({ api, request, answer, ownMs, collectionMs, responsible }) => [
        ...[api, request, answer],
        ...[Math.round(ownMs), Math.round(collectionMs)],
        responsible,
      ]),
  );
}

/** Groups the findings above the limit by the package of the responsible function. */
export function byRoom(over: readonly Finding[]): string {
  const rooms = new Map<string, Finding[]>();
  for (const finding of over) {
    const room = /^(.*?)\/src\//.exec(finding.responsible)?.[1] ?? "no single function";
    rooms.set(room, [...(rooms.get(room) ?? []), finding]);
  }
  return [...rooms]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([room, findings]) => {
      const lines = findings
        .sort((a, b) => b.ownMs - a.ownMs)
        .map(({ api, request, ownMs, responsible }) => `  ${Math.round(ownMs)} ms  ${api}, ${request}: ${responsible}`);
      return `\n${room}\n${lines.join("\n")}\n`;
    })
    .join("");
}
