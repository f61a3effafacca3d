// Finds the dead-letter topics that declared queues and groups still need, so that pruning does not delete them.
import { hasCode, KafkaError } from "@moldau/base";
import { forEachLimited } from "@moldau/timers";
import type { PlanInput } from "../planner/plan";
import type { Fields } from "../planner/resource";
import { type Driver, REQUESTS_AT_ONCE } from "./driver";
import { DEAD_LETTER_KEY, queuePresets } from "./groups";

/** Returns why each of them cannot be deleted. The files decide for their owner, and the cluster for other owners. */
export async function deadLetterTopicsInUse(
  { declared, ownerships, owner }: Pick<PlanInput, "declared" | "ownerships" | "owner">,
  groups: Driver,
): Promise<Map<string, string>> {
  const reasons = new Map<string, string>();
  const note = (fields: Fields | undefined, user: string, remedy: string) => {
    const topic = fields?.[DEAD_LETTER_KEY];
    if (topic) reasons.set(topic, `${user} still uses it for dead letters; declare the topic again, or ${remedy}`);
  };
  const ownGroups = new Map(declared.filter(({ type }) => type === "group").map(({ name, fields }) => [name, fields]));
  for (const { type, name, fields } of declared) {
    if (type === "group") note(fields, `group ${name}`, "remove both");
    if (type === "queue") note({ ...queuePresets(name), ...ownGroups.get(name) }, `queue ${name}`, "remove both");
  }
  const foreign = [...ownerships.values()]
    .filter((each) => each.owner !== owner)
    .filter(({ type, keys }) => type === "queue" || (type === "group" && keys.includes(DEAD_LETTER_KEY)));
  await forEachLimited(foreign, REQUESTS_AT_ONCE, async ({ type, name, owner: other }) => {
    const group = await groups.read(name).catch((error: unknown) => {
      if (!hasCode(error, KafkaError.GROUP_AUTHORIZATION_FAILED)) throw error;
      // An owner need not have access to the groups of others.
      return type === "queue" ? { fields: queuePresets(name) } : undefined;
    });
    note(group?.fields, `${type} ${name} of the owner ${other}`, "let that owner take it over");
  });
  return reasons;
}
