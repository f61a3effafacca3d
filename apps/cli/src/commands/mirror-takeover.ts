// The commands that make this cluster the owner of the topics that a mirror has copied from another cluster (its source). A
// promotion first copies the source's last records, and is declined while applications still use the source. A failover does
// not need the source, and can lose records. The cluster does the work; the commands only start it and report its progress.
import {
  CliError,
  collect,
  examples,
  parseDuration,
  plural,
  printable,
  type Session,
  showSeconds,
} from "@moldau/admin-kit";
import { isSetAsideTopic } from "@moldau/base";
import type { MirroredTopicStatus, MirrorStatus } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { hasEnded, isMirrored } from "@moldau/inspect";
import type { Command } from "commander";
import { handoverText } from "../mirrors/handover-text";
import { confirm, describeMirror, requestMirror, withMirrorAdmin } from "../mirrors/requests";
import { lagText, namesText, nextStep, notesText, paragraphs, reviewText } from "../mirrors/words";

interface PromoteFlags {
  yes?: boolean;
  quietPeriod?: number;
  force?: boolean;
  topic?: string[];
}

interface FailoverFlags {
  yes?: boolean;
  topic?: string[];
}

const POLL_MS = 250;
const STEPS = {
  checking: "checking that no application uses the source",
  draining: "holding writes until the source's last records are copied",
};

export function mirrorPromote(parent: Command, session: Session): void {
  parent
    .command("promote")
    .description("take the topics over without losing a record; declines while applications use the source")
    .argument("<mirror>", "name")
    .option("-y, --yes", "do not ask for confirmation")
    .option("--quiet-period <duration>", "how long the source must have had no direct write; default: 10s", (text) =>
      Math.round(parseDuration("--quiet-period", text)),
    )
    .option("--topic <pattern>", "promote only these topics; * is a wildcard; may be repeated", collect)
    .option("--force", "promote despite direct writes, groups at the source, and topics that are not copied")
    .addHelpText(
      "after",
      examples([
        ["moldau mirror promote old --yes", "after all applications have moved"],
        ["moldau mirror promote old --yes --quiet-period 10m", "if some producers write rarely"],
        ["moldau mirror promote old --yes --topic 'billing.*'", "one team at a time"],
      ]),
    )
    .action((name: string, flags: PromoteFlags) =>
      withMirrorAdmin(session, (admin) => promote(session, admin, name, flags)),
    );
}

async function promote(session: Session, admin: Admin, name: string, flags: PromoteFlags): Promise<void> {
  const before = await describeMirror(admin, name);
  if (before.phase !== "promoted") {
    await warnAboutDifferences(session, before);
    await confirm(
      session,
      flags,
      flags.topic
        ? `This cluster will own ${namesText(flags.topic)}. Promote these topics?`
        : `Mirror ${name} will stop copying, and this cluster will own its topics. Promote it?`,
    );
  }
  const interrupted = session.terminal.interrupted();
  const mirror = await runPromotion(session, admin, { before, flags, interrupted });
  if (mirror === undefined) return reportInterruption(session, "promotion");
  if (mirror.phase !== "promoted" && mirror.promotion?.state === "declined") {
    const { reasons } = mirror.promotion;
    await session.print({ data: mirror, text: () => reasons.map(printable).join("\n") });
    throw new CliError(`the promotion was declined, and mirror ${name} is still ${mirror.phase}`);
  }
  const taken = new Set(mirror.topics.filter((topic) => !isMirrored(topic)).map((topic) => topic.name));
  const isChosen = (topic: MirroredTopicStatus) => flags.topic === undefined || taken.has(topic.name);
  const owned = await untilOwned(session, admin, { name, isChosen, interrupted });
  if (owned === undefined) return reportInterruption(session, "promotion");
  const count = owned.topics.filter((topic) => isChosen(topic) && !isSetAsideTopic(topic.name)).length;
  const pauseMs = owned.promotion?.pauseMs;
  const pause = pauseMs === undefined ? "" : `, and writes were held for ${pauseMs} ms`;
  await session.print({
    data: owned,
    text: () =>
      paragraphs(
        `promoted ${hasEnded(owned) ? "" : "a part of "}mirror ${name}: this cluster owns ${plural(count, "topic")}${pause}`,
        notesText(owned.notes.filter(({ kind }) => kind === "write")),
        `Next: ${nextStep(owned)}`,
      ),
  });
  assertOwned(session, owned.topics.filter(isChosen));
}

/** Resolves when the promotion is done or declined; with undefined if the user has interrupted the wait. */
export async function runPromotion(
  session: Session,
  admin: Admin,
  { before, flags, interrupted }: { before: MirrorStatus; flags: PromoteFlags; interrupted: AbortSignal },
): Promise<MirrorStatus | undefined> {
  const { name } = before;
  if (before.phase === "promoted") return before;
  const earlierId = before.promotion?.id;
  let mirror = await requestMirror(admin, {
    action: "promote",
    name,
    quietMs: flags.quietPeriod,
    isForced: flags.force,
    topics: flags.topic,
  });
  const id = mirror.promotion?.id;
  const staleUntilMs = session.terminal.nowMs() + session.settings().timeoutMs;
  let shown: string | undefined;
  while (mirror.phase !== "promoted") {
    const { promotion } = mirror;
    if (hasEnded(mirror)) throw new CliError(`mirror ${name} was failed over before its promotion had ended`);
    if (promotion === undefined || promotion.id !== id) {
      throw new CliError(`the promotion of mirror ${name} was cancelled or replaced; see moldau mirror status ${name}`);
    }
    if (promotion.state === "declined" || promotion.state === "done") break;
    if (promotion.state !== shown) {
      shown = promotion.state;
      await session.terminal.notes.write(`${STEPS[promotion.state]}\n`);
    }
    await session.terminal.sleep(POLL_MS, interrupted);
    if (interrupted.aborted) return undefined;
    const latest = await describeMirror(admin, name);
    // Another gateway may not have learned of this promotion yet.
    const isStale = earlierId !== id && latest.promotion?.id === earlierId && !hasEnded(latest);
    if (!isStale || session.terminal.nowMs() >= staleUntilMs) mirror = latest;
  }
  return mirror;
}

export function mirrorFailover(parent: Command, session: Session): void {
  parent
    .command("failover")
    .description("take the topics over without the source, and report what may be missing")
    .argument("<mirror>", "name")
    .option("-y, --yes", "do not ask for confirmation")
    .option("--topic <topic>", "take only this topic over, and continue to copy the others; may be repeated", collect)
    .addHelpText(
      "after",
      examples([
        ["moldau mirror failover primary --yes", "the source is lost"],
        ["moldau mirror failover old --topic orders --yes", "keep a stopped topic as an ordinary one"],
      ]),
    )
    .action((name: string, flags: FailoverFlags) =>
      withMirrorAdmin(session, (admin) => failOver(session, admin, name, flags)),
    );
}

async function failOver(session: Session, admin: Admin, name: string, flags: FailoverFlags): Promise<void> {
  const isChosen = (topic: MirroredTopicStatus) => flags.topic?.includes(topic.name) ?? true;
  const before = await describeMirror(admin, name);
  const unknown = flags.topic?.filter((topic) => !before.topics.some((each) => each.name === topic)) ?? [];
  if (unknown.length > 0) {
    throw new CliError(`mirror ${name} has no topic ${unknown.join(", ")}; see moldau mirror status ${name}`);
  }
  const copied = before.topics.filter(isChosen).filter(isMirrored);
  if (copied.length > 0 || (!hasEnded(before) && flags.topic === undefined)) {
    const topics = plural(copied.length, "topic");
    await session.terminal.notes.write(`last known lag of ${topics}: ${lagText(totalLagOf(copied))}\n`);
    await warnAboutDifferences(session, before);
    await confirm(session, flags, "Records that only the source has will be missing here. Fail over?");
    await requestMirror(admin, { action: "failover", name, topics: flags.topic });
  }
  const mirror = await untilOwned(session, admin, { name, isChosen, interrupted: session.terminal.interrupted() });
  if (mirror === undefined) return reportInterruption(session, "failover");
  const topics = mirror.topics.filter(isChosen);
  await session.print({
    data: mirror,
    text: async () =>
      paragraphs(
        `this cluster has taken over ${plural(topics.length, "topic")} of mirror ${name}`,
        await handoverText(topics, mirror.options),
        reviewText(mirror),
        `Next: ${nextStep(mirror)}`,
      ),
  });
  assertOwned(session, topics);
}

/** A takeover puts this cluster's settings and ACLs into effect, and ends the copy of whatever is still missing. */
export async function warnAboutDifferences(session: Session, { notes }: MirrorStatus): Promise<void> {
  const warnings = notes.filter(
    ({ kind, level }) => ["config", "acl", "topic", "group"].includes(kind) && level !== "info",
  );
  for (const { message } of warnings) await session.terminal.notes.write(`warning: ${printable(message)}\n`);
}

function totalLagOf(topics: readonly MirroredTopicStatus[]): Pick<MirrorStatus, "lagRecords" | "lagSeconds"> {
  const total = (key: "lagRecords" | "lagSeconds", add: (a: number, b: number) => number) =>
    topics.some((topic) => topic[key] === null) ? null : topics.reduce((sum, topic) => add(sum, topic[key]!), 0);
  return { lagRecords: total("lagRecords", (a, b) => a + b), lagSeconds: total("lagSeconds", Math.max) };
}

/**
 * Waits until this cluster owns the chosen topics, but at most for `--timeout`, since a partition may have no leader. Returns
 * undefined if the user has interrupted the wait.
 */
export async function untilOwned(
  session: Session,
  admin: Admin,
  wait: { name: string; interrupted: AbortSignal; isChosen?: (topic: MirroredTopicStatus) => boolean },
): Promise<MirrorStatus | undefined> {
  const { name, interrupted, isChosen = () => true } = wait;
  const deadlineMs = session.terminal.nowMs() + session.settings().timeoutMs;
  while (!interrupted.aborted) {
    const { topics, awaitsReview } = await describeMirror(admin, name);
    const isDone = !awaitsReview && topics.filter(isChosen).every(({ state }) => state === "owned");
    if (isDone || session.terminal.nowMs() >= deadlineMs) return describeMirror(admin, name, true);
    await session.terminal.sleep(POLL_MS, interrupted);
  }
  return undefined;
}

export function assertOwned(session: Session, topics: readonly MirroredTopicStatus[]): void {
  const unfinished = topics.filter(({ state }) => state !== "owned").map(({ name }) => name);
  if (unfinished.length === 0) return;
  const waited = showSeconds(session.settings().timeoutMs / 1000);
  throw new CliError(
    `the leaders of ${namesText(unfinished)} have not finished within ${waited}; check moldau cluster health, and repeat this command`,
  );
}

async function reportInterruption(session: Session, what: string): Promise<void> {
  session.exitCode = 130;
  await session.terminal.notes.write(`the ${what} continues in the cluster; repeat this command to see its result\n`);
}
