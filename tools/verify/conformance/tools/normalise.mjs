// Removes differences between clusters or runs from a tool's output.

const uuid = /\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g;
const isoTime = /\b\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}:\d{2}(?:[:.,]\d{1,9})?(?:Z|[+-]\d{2}:?\d{2})?/g;
const epochMs = /\b1[6-9]\d{11}\b/g;
/** Ids of topics, clusters and directories, where the tool labels them. */
const shortId =
  /((?:TopicId|Cluster ID|ClusterId|[Dd]irectoryId|"id"|Topic ID)"?[:=]? *"?)[A-Za-z0-9_-]{22}(?![A-Za-z0-9_-])/g;

/** A member id of a KIP-848 group has a column of its own. */
const memberId = /( )[A-Za-z0-9_-]{22}( +\/)/g;
/** Java's sets have a different order in each process. */
const javaSet = /(Valid (?:states|types) are: )([\w, ]+)/g;
/** Java's admin client reports a timeout in one of two ways, depending on whether the call was in flight or waiting. */
const gaveUp = /Timed out waiting for a node assignment\. Call: (\w+\(api=METADATA\))/g;
const gaveUpOnTheWay =
  "Call(callName=$1, deadlineMs=<ms>, tries=<n>, nextAllowedTryMs=<ms>) timed out at <ms> after <n> attempt(s)";

/**
 * `step.mask`: pairs of a regular expression and its replacement, applied to the whole text; `step.sort`: the order of lines does
 * not matter. Column widths depend on ids and hosts, so several blanks count as one.
 */
export function normalise(text, step, { bootstrap, dir }) {
  let out = text
    .replaceAll(bootstrap, "<address>")
    .replaceAll(dir, "<dir>")
    .replace(/\r/g, "")
    .replace(/127\.0\.0\.1:\d+/g, "<address>")
    .replace(/127\.0\.0\.1( +)(\d{4,5})\b/g, "<host>$1<port>")
    .replace(/(?:localhost|127\.0\.0\.1)(?!\d)/g, "<host>")
    .replace(/"logDir":"[^"]*"/g, '"logDir":"<dir>"')
    .replace(/"log_dirs":\[[^\]]*\]/g, (dirs) => dirs.replace(/"\/[^"]*"/g, '"<dir>"'))
    .replace(shortId, "$1<id>")
    .replace(uuid, "<uuid>")
    .replace(/\bconsole-consumer-\d+\b/g, "console-consumer-<n>")
    .replace(memberId, "$1<member>$2")
    .replace(isoTime, "<time>")
    .replace(epochMs, "<ms>")
    .replace(javaSet, (_, what, list) => what + list.split(", ").sort().join(", "))
    .replace(gaveUp, gaveUpOnTheWay)
    .replace(/ {2,}/g, " ")
    .replace(/[ \t]+$/gm, "");
  for (const [pattern, replacement] of step.mask ?? []) {
    const inline = /^\(\?([a-z]+)\)/.exec(pattern);
    const source = inline ? pattern.slice(inline[0].length) : pattern;
    out = out.replace(
      new RegExp(source, `g${[...new Set(`m${inline?.[1] ?? ""}`)].join("")}`),
      replacement.replaceAll("\\t", "\t"),
    );
  }
  let lines = out.split("\n");
  // Stack traces are about the tool, not about the cluster's answer.
  lines = lines.filter((line) => !/^\s*(?:at [\w.$/<>@]+\(|\.\.\. \d+ (?:more|common frames))/.test(line));
  if (step.sort) lines = lines.filter((line) => line !== "").sort();
  return lines.join("\n").trim();
}
