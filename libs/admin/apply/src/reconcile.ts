// The three steps of `moldau apply`: observe and plan, check, execute. Only the last one writes. Each type of resource has a
// driver that talks to the cluster, and ownership records say who has applied each resource. With `failures` (--keep-going), a
// step collects its errors there and continues with the other resources.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, countText, KafkaError, timerMs } from "@moldau/base";
import { forEachLimited } from "@moldau/timers";
import { deadLetterTopicsInUse } from "./cluster/dead-letter-topics";
import { ignoring, readerFor, REQUESTS_AT_ONCE, type Target } from "./cluster/driver";
import { ACCESS_TYPES, attachedTo } from "./planner/extras";
import { type Plan, plan, type PlanInput, stageOf, undeclaredOf } from "./planner/plan";
import {
  type Change,
  type Consent,
  isDrift,
  keyOf,
  type Observed,
  type Resource,
  type ResourceName,
} from "./planner/resource";
import { isSame } from "./planner/values";
import { about, ApplyError, type Failures, Problems, type Warn } from "./problems";

export type PlanOptions = Pick<
  PlanInput,
  "owner" | "paused" | "prune" | "isOwnerShared" | "prunesRewritten" | "exact" | "takeOver" | "restoresPasswords"
> & {
  readonly warn: Warn;
  readonly failures?: Failures | undefined;
};

/** Reads the resources from the cluster, and computes the plan. A resource that could not be read gets no change. */
export async function planChanges(declared: readonly Resource[], target: Target, options: PlanOptions): Promise<Plan> {
  const input = { ...options, declared, ownerships: await target.ownerships.read() };
  const attached = await findAttached(input, target);
  const pruned = options.prune ? undeclaredOf(input) : [];
  const subjects: (ResourceName & { declared?: Resource })[] = [
    ...declared.filter(({ isUnmanaged }) => !isUnmanaged).map((each) => ({ ...each, declared: each })),
    ...pruned,
    ...(options.exact ? attached : []),
  ];
  const observed = new Map<string, Observed>();
  const unread = new Set<string>();
  const read = readerFor(subjects, target.drivers);
  await forEachLimited(subjects, REQUESTS_AT_ONCE, async (subject) => {
    const found = await read(subject).catch((error: unknown) => {
      unread.add(keyOf(subject));
      const problems = options.failures ?? new Problems();
      problems.add(error, subject);
      if (!options.failures) problems.throwIfAny();
    });
    if (found) observed.set(keyOf(subject), found);
    if (found?.warning) options.warn(about(subject, found.warning));
  });
  const prunesTopics = pruned.some(({ type }) => type === "topic");
  const deadLetterTopics = prunesTopics ? await deadLetterTopicsInUse(input, target.drivers.group) : undefined;
  const result = plan({ ...input, attached, observed, deadLetterTopics });
  const changes = result.changes.filter((change) => !unread.has(keyOf(change)));
  for (const change of changes) if (change.warning) options.warn(about(change, change.warning));
  return { ...result, changes };
}

/**
 * Finds the unowned credentials, quotas and ACLs of declared resources. Lacking the permission to list them is an error only with
 * `exact`.
 */
async function findAttached(
  { declared, ownerships, exact }: Omit<PlanInput, "observed">,
  { drivers }: Target,
): Promise<ResourceName[]> {
  if (!declared.some(({ type }) => ACCESS_TYPES.some((each) => each === type))) return [];
  const known = new Set([...declared.map(keyOf), ...ownerships.keys()]);
  const tolerated = exact ? [] : [KafkaError.CLUSTER_AUTHORIZATION_FAILED];
  const lists = ACCESS_TYPES.map(async (type) => {
    const names = await drivers[type].list().catch(ignoring(KafkaError.UNSUPPORTED_VERSION, ...tolerated));
    return (names ?? []).map((name) => ({ type, name })).filter((each) => !known.has(keyOf(each)));
  });
  return attachedTo(declared, (await Promise.all(lists)).flat());
}

/** @throws ApplyError with every change that is impossible, invalid, or lacks consent */
export async function checkChanges(
  { changes }: Plan,
  target: Target,
  consents: readonly Consent[],
  failures?: Failures,
): Promise<void> {
  const problems = failures ?? new Problems();
  await forEachLimited(changes, REQUESTS_AT_ONCE, async (change) => {
    if (change.obstacle) return problems.add(change.obstacle, change);
    if (!isDrift(change)) return;
    try {
      await target.drivers[change.type].check(change, changes);
      for (const { consent, reason } of change.risks) {
        if (!consents.includes(consent))
          problems.add(`${reason}; confirm this with moldau apply --allow-${consent}`, change);
      }
    } catch (error) {
      problems.add(error, change);
    }
  });
  if (!failures) problems.throwIfAny();
}

/**
 * Executes the plan. Without `failures`, it stops at the first failure. For each change, it stores a provisional ownership
 * record (the claim), makes the change, reads it back, and stores the final record. A run can therefore end at any point.
 */
export async function executeChanges(
  { changes }: Plan,
  target: Target,
  {
    signal,
    onDone,
    warn,
    failures,
  }: { signal?: AbortSignal; onDone?: (change: Change) => void; warn: Warn; failures?: Failures | undefined },
): Promise<void> {
  const problems = failures ?? new Problems();
  let done = 0;
  const execute = async (change: Change): Promise<void> => {
    if (signal?.aborted) return;
    const isSkipped = failures ? failures.excludes(change) : !problems.isEmpty;
    if (isSkipped) return;
    let { observed } = change;
    if (isDrift(change)) {
      if (change.claim) await target.ownerships.write(keyOf(change), change.claim);
      await target.drivers[change.type].write(change);
      observed = await readBack(change, target);
      if (observed?.warning) warn(about(change, observed.warning));
    }
    await target.ownerships.write(
      keyOf(change),
      change.result && { ...change.result, id: observed?.id, origin: observed?.origin, revision: observed?.revision },
    );
    done++;
    onDone?.(change);
  };
  for (const stage of stagesOf(changes)) {
    await forEachLimited(stage, REQUESTS_AT_ONCE, (change) =>
      execute(change).catch((error: unknown) => problems.add(error, change)),
    );
  }
  if (done === changes.length) return problems.throwIfAny();
  problems.add(
    new ApplyError([`stopped after ${done} of ${countText(changes.length, "change")}; repeat the command to continue`]),
  );
  problems.throwIfAny();
}

/**
 * Divides the changes into stages, which are applied in order. The changes of one stage are independent of each other. The
 * services get one change at a time.
 */
function stagesOf(changes: readonly Change[]): Change[][] {
  const stages: Change[][] = [];
  for (const [index, change] of changes.entries()) {
    const last = changes[index - 1];
    const isAlike = last && stageOf(last) === stageOf(change) && !last.declared === !change.declared;
    if (isAlike && !["schema", "sql", "connector"].includes(change.type)) stages.at(-1)!.push(change);
    else stages.push([change]);
  }
  return stages;
}

/**
 * Polls until the cluster reports the change. Brokers learn of it after the controller has confirmed it, and later changes may
 * depend on it.
 */
async function readBack(change: Change, target: Target): Promise<Observed | undefined> {
  const { type, name, declared, differences } = change;
  // Only the revision shows that a new password has arrived.
  const formerRevision = type === "user" ? change.observed?.revision : undefined;
  const deadlineMs = performance.now() + target.timeoutMs;
  for (let retries = 0; ; retries++) {
    const observed = await target.drivers[type].read(name, declared);
    const pending = differences.find(({ key, to }) => !isSame(type, { from: observed?.fields[key], to }));
    // Removing the owned keys of a quota or a group leaves the others.
    const isPresenceRight = declared ? observed !== undefined : observed === undefined || differences.length > 0;
    const isRevisionRight = formerRevision === undefined || observed?.revision !== formerRevision;
    if (isPresenceRight && !pending && isRevisionRight) return observed;
    if (performance.now() > deadlineMs)
      throw new Error(
        `the cluster accepted the change${pending ? ` of ${pending.key}` : ""}, but does not report it yet`,
      );
    await delay(timerMs(backoffMs({ firstMs: 5, maxMs: 500 }, retries, Math.random())));
  }
}
