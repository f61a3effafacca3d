// Finds the hazards of a planned change. A risk needs the user's consent, such as --allow-data-loss. An obstacle makes the
// change impossible.
//
// A capture is a change capture connector whose topics are compacted and kept equal to their tables, so turning a plain
// connector into one can delete records. A copy (`moldau connect copy`) is a source and a sink that replicate a database.
import { readCleanupPolicy } from "@moldau/base";
import { isCapture, keysThatKeepRows, retentionKeys } from "@moldau/extensions";
import type { Change, Difference, Fields, Observed, Resource, ResourceName, Risk } from "./resource";

const loss = (reason: string): Risk => ({ consent: "data-loss", reason });

export function risksOfDeletion({ type }: ResourceName, { needs = [] }: Observed): Risk[] {
  if (type === "topic") return [loss("its records are deleted")];
  if (type === "tenant") return [loss("the passwords, ACLs and quotas of its users are deleted")];
  return type === "sql" && needs.some((name) => !name.startsWith("TYPE "))
    ? [loss("the query's state and offsets are deleted")]
    : [];
}

/** Compares the values in effect, because removing a key can shorten the retention too. */
export function risksOfTopic(differences: readonly Difference[], { fields, inherited = {} }: Observed): Risk[] {
  const changed = new Map(differences.map(({ key, to }) => [key, to]));
  const before = (key: string) => fields[key] ?? inherited[key];
  const after = (key: string) => (changed.has(key) ? (changed.get(key) ?? inherited[key]) : before(key));
  const limit = (value: string | undefined) => (Number(value) < 0 ? Infinity : Number(value));
  const isOn = (value: string | undefined) => value?.trim().toLowerCase() === "true";
  const risks: Risk[] = [];
  if (Number(after("partitions")) > Number(before("partitions"))) {
    risks.push({ consent: "key-remap", reason: "with more partitions, producers send a key to another partition" });
  }
  if (
    changed.has("replicas") &&
    before("replicas")!
      .split(",")
      .some((count) => Number(after("replicas")) < Number(count))
  ) {
    risks.push(loss("with fewer replicas, the records survive fewer failures"));
  }
  const policies = [
    { policy: "delete", effect: "deletes", keys: ["retention.ms", "retention.bytes"] },
    { policy: "compact", effect: "compacts", keys: ["delete.retention.ms", "min.compaction.lag.ms"] },
  ] as const;
  for (const { policy, effect, keys } of policies) {
    if (!readCleanupPolicy(after("cleanup.policy"))[effect]) continue;
    if (!readCleanupPolicy(before("cleanup.policy"))[effect]) risks.push(loss(`the policy ${policy} removes records`));
    // An unknown value is NaN, and counts as lower.
    const lowered = keys.filter((key) => changed.has(key) && !(limit(after(key)) >= limit(before(key))));
    risks.push(...lowered.map((key) => loss(`a lower ${key} (${after(key) ?? "the default"}) deletes records`)));
  }
  if (isOn(before("remote.storage.enable")) && !isOn(after("remote.storage.enable"))) {
    risks.push(loss("the records in remote storage are deleted"));
  }
  if (!isOn(before("unclean.leader.election.enable")) && isOn(after("unclean.leader.election.enable"))) {
    risks.push(loss("an unclean election discards records"));
  }
  return risks;
}

export function obstacleOfTopic(differences: readonly Difference[]): string | undefined {
  const fewer = differences.find(({ key, from, to }) => key === "partitions" && Number(to) < Number(from));
  return fewer && `partitions cannot be removed; declare ${fewer.from}, or use a new topic`;
}

/** Whether a change capture connector that exists would become a capture. A custom connector may have a key of that name too. */
export function becomesCapture(declared: Fields, stored: Fields): boolean {
  const readsChanges = /(Postgres|MySql|MariaDb)(Connector)?$/i.test(declared["connector.class"] ?? "");
  return readsChanges && isCapture(declared) && !isCapture(stored);
}

export type Hazards = Pick<Change, "risks" | "obstacle" | "warning">;

/**
 * Returns the hazards of turning a connector into a capture. That needs consent only if a setting has kept data on purpose.
 * Otherwise the topics lose only what their tables have lost, and it is a warning.
 */
export function hazardsOfConnector(
  { name, fields, document }: Resource,
  observed: Observed,
  declared: readonly Resource[],
): Hazards {
  if (!becomesCapture(fields, observed.fields)) return { risks: [] };
  const keys = keysThatKeepData(observed, declared).join(" and ");
  if (keys === "")
    return {
      risks: [],
      warning: "it becomes a capture, which compacts its topics and keeps them equal to their tables",
    };
  const risks = [loss(`as a capture, it deletes the rows or events that it has kept because of ${keys}`)];
  // The files of a copy are generated, so a newer `moldau connect copy --print` can declare a capture that no user has chosen.
  if (observed.sinkOfCopy === undefined || document?.startsWith("KafkaCapture ")) return { risks };
  const obstacle = `because of ${keys}, only moldau capture adopt ${name} makes this source a capture; to keep it as it is, repeat moldau connect copy --print with the worker's --url`;
  return { risks, obstacle };
}

/**
 * Returns the keys of a topic that keep its data, under the current and the declared settings of its sink. The same run may
 * change the sink, for example so that it begins to apply deletes.
 */
function keysThatKeepData({ fields, sinkOfCopy: sink }: Observed, declared: readonly Resource[]): string[] {
  const wanted = declared.find(({ type, name }) => type === "connector" && name === sink?.name);
  const changedSink = sink && { ...sink, ...wanted?.fields };
  const keys = [...keysThatKeepRows(fields, sink), ...keysThatKeepRows(fields, changedSink), ...retentionKeys(fields)];
  return [...new Set(keys)];
}

/** Why each topic that a declared stream, table or connector names cannot be deleted. */
export function topicsInUse(declared: readonly Resource[]): Map<string, string> {
  const topicsOf = ({ type, fields }: Resource): string[] => {
    if (type === "sql") return /\bKAFKA_TOPIC ?= ?'([^']+)'/.exec(fields.statement!)?.slice(1) ?? [];
    return type === "connector" ? [fields.topics, fields.topic, fields["kafka.topic"]].join().split(/\s*,\s*/) : [];
  };
  return new Map(
    declared.flatMap((user) =>
      topicsOf(user).map(
        (topic) => [topic, `${user.type} ${user.name} still uses it; declare the topic again, or remove both`] as const,
      ),
    ),
  );
}
