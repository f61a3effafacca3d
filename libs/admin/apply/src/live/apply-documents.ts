// Applies the Kubernetes custom resources (documents) of one owner, for the operator, which repeats this. Each document
// succeeds or fails by itself. A run admits the documents, plans, makes the writes, publishes credentials, and then makes the
// removals.
//
// Ownership records in the cluster say which owner and document have declared each resource. A consent is a document's
// annotation that allows a risky change, such as `deletion`. It is copied to the ownership record, so that it outlives the
// document.
import { describeError } from "@moldau/admin-kit";
import { forEachLimited } from "@moldau/timers";
import { connectTo, type LocalCluster } from "../apply-files";
import type { Connection } from "../cluster/connection";
import { REQUESTS_AT_ONCE } from "../cluster/driver";
import { clusterTenants } from "../cluster/tenants";
import { isPaused, withoutDuplicates } from "../files/declarations";
import type { Script } from "../files/expand";
import type { Plan } from "../planner/plan";
import {
  type Change,
  isDrift,
  keyOf,
  type Ownership,
  type Resource,
  RESOURCE_TYPES,
  type ResourceName,
} from "../planner/resource";
import { ApplyError, Failures, type Warn } from "../problems";
import { checkChanges, executeChanges, planChanges } from "../reconcile";
import { resolveResources, type ResolveOptions } from "../resolve";
import { admit, type LiveDocument, type Objection, titleOf } from "./admit";
import { namesUsedBy } from "./used-names";

export interface LiveOptions extends Pick<ResolveOptions, "fingerprints"> {
  readonly owner: string;
  readonly objectionTo: Objection;
  readonly consentRemedy: (consent: string) => string;
  readonly onChange: (text: string) => void;
  /** The documents of these kinds could not be listed, so what they have declared is left as it is. */
  readonly unlistedKinds?: readonly string[];
  /** Removes nothing. The result names what is no longer declared. */
  readonly retains?: boolean;
  /** The consents of former documents are withdrawn, so that only access and connectors are removed. */
  readonly withdrawsConsents?: boolean;
  /** No name is admitted while this prefix overlaps that of a tenant. */
  readonly exclusivePrefix?: string | undefined;
}

export interface DocumentOutcome {
  readonly isPaused: boolean;
  readonly allowsDeletion: boolean;
  readonly problems: string[];
  readonly warnings: string[];
}

interface Entry extends DocumentOutcome {
  readonly document: LiveDocument;
  resources: Resource[];
  scripts: Script[];
}

interface Run extends LiveOptions {
  /** The entries, by `titleOf`. */
  readonly entries: ReadonlyMap<string, Entry>;
  readonly connection: Connection;
  readonly warn: Warn;
}

/**
 * Resources of these types are removed with their document. The other types hold records or are needed to read them, so they are
 * removed only with the consent `deletion`.
 */
const REVOKED_TYPES = ["member", "user", "quota", "acl", "connector"];
/**
 * Resources of these types are removed in order: a denial must outlast the permissions that it limits, and schemas and statements
 * refer to each other.
 */
const ORDERED_TYPES = ["acl", "schema", "sql"];
/** Messages about a declaration begin with its place, whose file is the document's title here. */
const PLACE = /^(Kafka\w+ \S+):\d+: /;

/**
 * Applies the documents to the cluster, and returns the outcome of each. The client must be a super user, or the
 * administrator of its tenant. Of two conflicting documents, the earlier one wins. `problems` are those that belong to no
 * document.
 */
export async function applyDocuments(
  documents: readonly LiveDocument[],
  cluster: LocalCluster,
  options: LiveOptions,
): Promise<{ outcomes: DocumentOutcome[]; problems: string[]; retained: readonly ResourceName[] }> {
  const outcomes = documents.map((document): Entry => ({
    document,
    allowsDeletion: document.consents.includes("deletion"),
    isPaused: document.isForeign === true || isPaused(document.manifest.metadata.annotations),
    ...{ problems: [], warnings: [], resources: [], scripts: [] },
  }));
  const entries = new Map(outcomes.map((entry) => [titleOf(entry.document), entry]));
  const problems: string[] = [];
  const warn: Warn = (text) => {
    const lines = entries.get(PLACE.exec(text)?.[1] ?? "")?.warnings ?? problems;
    if (!lines.includes(text.replace(PLACE, ""))) lines.push(text.replace(PLACE, ""));
  };
  const connection = connectTo(cluster, warn);
  try {
    const overlap = await overlapOf(connection, options.exclusivePrefix);
    const objectionTo = overlap ? () => overlap : options.objectionTo;
    const run: Run = { ...options, objectionTo, entries, connection, warn };
    const ownerships = await connection.ownerships.read();
    const declared = await declare(run);
    const paused = [...entries].flatMap(([title, entry]) => (isActive(entry) ? [] : title));
    for (const { document = "" } of ownerships.values())
      if (options.unlistedKinds?.includes(document.split(" ")[0]!)) paused.push(document);
    const failures = new Failures();
    const plan = await planChanges(declared, connection, {
      ...run,
      paused,
      failures,
      prune: !options.retains,
      prunesRewritten: true,
      takeOver: true,
      restoresPasswords: true,
    });

    const writes = plan.changes.filter((change) => change.declared);
    for (const change of writes) requireConsents(run, change, ownerships.get(keyOf(change)), failures);
    await execute(run, { ...plan, changes: writes }, failures);
    await forEachLimited(outcomes.filter(isActive), REQUESTS_AT_ONCE, async (entry) => {
      for (const resource of entry.resources) for (const line of failures.linesOf(resource)) fail(entry, line);
      // A password that is in effect must be published even if an ACL of its user has failed.
      if (entry.resources.some((each) => each.type === "user" && failures.linesOf(each).length > 0)) return;
      await entry.document.publishCredentials?.().catch((error: unknown) => fail(entry, error));
    });
    const isSparedFromRemoval = ({ type }: Ownership) => options.withdrawsConsents && !REVOKED_TYPES.includes(type);
    for (const record of ownerships.values())
      if (!entries.has(record.document ?? "") && !isSparedFromRemoval(record))
        problems.push(...failures.linesOf(record));

    const removals = plan.changes.filter((change) => mayRemove(run, change, ownerships.get(keyOf(change))));
    for (const changes of independentGroups(removals)) {
      const failed = new Failures();
      await execute(run, { ...plan, changes }, failed);
      problems.push(...changes.flatMap((change) => failed.linesOf(change)));
    }
    await recordConsents(run, declared);
    return { outcomes, problems, retained: plan.retained };
  } finally {
    await connection.close();
  }
}

/** The owners that have something which would be removed if they had no documents. */
export async function ownersWithRemovals(cluster: LocalCluster): Promise<Set<string>> {
  const connection = connectTo(cluster, () => undefined);
  const records = await connection.ownerships.read().finally(() => connection.close());
  const removable = [...records.values()].filter((each) => REVOKED_TYPES.includes(each.type) || each.allowsDeletion);
  return new Set(removable.map(({ owner }) => owner));
}

async function overlapOf({ admin }: Connection, prefix: string | undefined): Promise<string | undefined> {
  if (prefix === undefined) return undefined;
  // In the names of topics, dots and underscores collide.
  const begins = (text: string, start: string) => text.replaceAll("_", ".").startsWith(start.replaceAll("_", "."));
  const tenants = await clusterTenants(admin);
  const tenant = tenants.find((each) => begins(each.prefix, prefix) || begins(prefix, each.prefix));
  return tenant && `the prefix ${prefix} overlaps the prefix ${tenant.prefix} of the tenant ${tenant.name}`;
}

const isActive = ({ isPaused, problems }: Entry) => !isPaused && problems.length === 0;
const fail = (entry: Entry, error: unknown) => void entry.problems.push(describeError(error).replace(PLACE, ""));

/** Returns the resources of all documents that are admitted and do not conflict. It marks the other documents as failed. */
async function declare(run: Run): Promise<Resource[]> {
  const { connection, entries } = run;
  const active = () => [...entries.values()].filter(isActive);
  await forEachLimited(active(), REQUESTS_AT_ONCE, async (entry) => {
    try {
      const { resources, scripts } = await admit(entry.document, run);
      entry.scripts = scripts;
      entry.resources = [...resources, ...(await connection.drivers.sql.parse(scripts))];
    } catch (error) {
      fail(entry, error);
    }
  });
  const unique = () =>
    withoutDuplicates(
      active().flatMap(({ resources }) => resources),
      (later, first) => fail(entries.get(later.document!)!, `${keyOf(later)} conflicts with ${first.document}`),
    );
  // This call fails the entries that conflict, so that the next call leaves out all of their resources.
  unique();
  const resolve = () =>
    resolveResources(
      {
        resources: unique().filter(({ type }) => type !== "sql"),
        scripts: active().flatMap(({ scripts }) => scripts),
        paused: [],
      },
      connection,
      run,
    );
  return resolve().catch((error: unknown) => {
    // The SQL server examines all statements together.
    for (const entry of active()) if (entry.scripts.length > 0) fail(entry, error);
    return resolve();
  });
}

/** Fails the change if it has a risk, or takes over a resource, without its document's consent. */
function requireConsents(run: Run, change: Change, record: Ownership | undefined, failures: Failures): void {
  const { consents } = run.entries.get(change.declared!.document!)!.document;
  const needed: { consent: string; reason: string }[] = [...change.risks];
  if (record && change.observed && record.owner !== run.owner)
    needed.push({ consent: "take-over", reason: `it belongs to the owner ${record.owner}` });
  for (const { consent, reason } of needed)
    if (!consents.includes(consent)) failures.add(`${reason}; ${run.consentRemedy(consent)}`, change);
}

/** A failure stops the rest of its group, so only removals that depend on each other share one. */
function independentGroups(removals: readonly Change[]): Change[][] {
  return RESOURCE_TYPES.toReversed().flatMap((type) => {
    const changes = removals.filter((change) => change.type === type);
    return ORDERED_TYPES.includes(type) ? [changes] : changes.map((change) => [change]);
  });
}

/** Whether the change is a removal that is allowed now. It warns about a resource that only lacks the consent `deletion`. */
function mayRemove(run: Run, change: Change, record: Ownership | undefined): boolean {
  const { entries, objectionTo, withdrawsConsents } = run;
  if (change.declared || !record) return false;
  if (change.action === "forget") return true;
  const entry = entries.get(record.document ?? "");
  // The failed part of a document may be the replacement of this resource, so only permissions are removed.
  if (entry && !isActive(entry)) return change.type === "acl" && change.name.startsWith("allow");
  if (REVOKED_TYPES.includes(change.type)) return true;
  // The name may have been granted to another owner since the consent was recorded.
  if (namesUsedBy({ ...record, fields: {} }).some(objectionTo)) return false;
  if (!entry) return record.allowsDeletion === true && !withdrawsConsents;
  if (entry.allowsDeletion) return true;
  entry.warnings.push(`${keyOf(change)} is no longer declared, and is kept`);
  return false;
}

async function execute({ connection, warn, onChange }: Run, plan: Plan, failures: Failures): Promise<void> {
  // The check of ACLs keeps a command from locking itself out. That cannot happen to a super user, and would block revocations.
  const changes = plan.changes.filter(({ type }) => type !== "acl");
  await checkChanges({ ...plan, changes }, connection, ["data-loss", "key-remap"], failures);
  const onDone = (change: Change) => isDrift(change) && onChange(`${change.action}d ${keyOf(change)}`);
  // An ApplyError only summarizes what is already in `failures`.
  await executeChanges(plan, connection, { warn, failures, onDone }).catch((error: unknown) => {
    if (!(error instanceof ApplyError)) throw error;
  });
}

/**
 * Stores each document's consent to deletion in the ownership records, because the consent has to outlive the document. A
 * document that is paused or has failed gives no consent.
 */
async function recordConsents(
  { connection: { ownerships }, entries, owner, withdrawsConsents }: Run,
  declared: readonly Resource[],
): Promise<void> {
  const keys = new Set(declared.map(keyOf));
  await forEachLimited([...(await ownerships.read())], REQUESTS_AT_ONCE, async ([key, record]) => {
    const entry = entries.get(record.document ?? "");
    if (record.owner !== owner || !(entry || withdrawsConsents)) return;
    const isAllowed = entry !== undefined && keys.has(key) && isActive(entry) && entry.allowsDeletion;
    if (isAllowed !== (record.allowsDeletion ?? false))
      await ownerships.write(key, { ...record, allowsDeletion: isAllowed });
  });
}
