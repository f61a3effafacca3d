import { setImmediate as nextTurn } from "node:timers/promises";

/** Lines processed per turn of the event loop, so that signals and probes are handled in between. */
const LINES_AT_A_STRETCH = 5_000;

/**
 * Merges the Prometheus expositions of several processes into one: each sample gets the labels `role` and `node`; each family has
 * one HELP and TYPE line, followed by all of its samples, as the format requires.
 */
export async function mergeMetrics(
  sources: readonly { role: string; nodeId: number; text: string }[],
): Promise<string> {
  const families = new Map<string, { help: string; type: string; samples: string[] }>();
  for (const { role, nodeId, text } of sources) {
    const label = `role="${role}",node="${nodeId}"`;
    let current = { help: "", type: "", samples: [] as string[] };
    let lines = 0;
    for (const line of text.split("\n")) {
      if (++lines % LINES_AT_A_STRETCH === 0) await nextTurn();
      const comment = /^# (HELP|TYPE) (\S+)/.exec(line);
      if (comment) {
        const name = comment[2]!;
        current = families.get(name) ?? { help: "", type: "", samples: [] };
        families.set(name, current);
        if (comment[1] === "HELP") current.help = line;
        else current.type = line;
      } else if (line !== "" && !line.startsWith("#")) {
        // `name{a="b"} 1` becomes `name{role="…",node="…",a="b"} 1`, and `name 1` becomes `name{role="…",node="…"} 1`.
        const brace = line.indexOf("{");
        const space = line.indexOf(" ");
        current.samples.push(
          brace > 0 && brace < space
            ? `${line.slice(0, brace + 1)}${label},${line.slice(brace + 1)}`
            : `${line.slice(0, space)}{${label}}${line.slice(space)}`,
        );
      }
    }
  }
  const parts: string[] = [];
  for (const { help, type, samples } of families.values()) {
    if (help !== "") parts.push(`${help}\n`);
    if (type !== "") parts.push(`${type}\n`);
    for (let at = 0; at < samples.length; at += LINES_AT_A_STRETCH) {
      parts.push(`${samples.slice(at, at + LINES_AT_A_STRETCH).join("\n")}\n`);
      if (samples.length > LINES_AT_A_STRETCH) await nextTurn();
    }
  }
  return parts.join("");
}
