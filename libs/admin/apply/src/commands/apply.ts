// `moldau apply` and `moldau diff`. Both read resource files, compare them with the cluster, and print the resulting plan.
// `apply` then checks the changes, asks for confirmation, and makes them. Changes that only record a resource's owner are not
// drift (`isDrift`), so they are not counted.
import { buffer } from "node:stream/consumers";
import { describeError, printable, type Session, type Terminal, usageError } from "@moldau/admin-kit";
import { countText } from "@moldau/base";
import { Connection } from "../cluster/connection";
import { readDeclarations } from "../files/declarations";
import { decodeLines, findFiles } from "../files/find-files";
import type { Plan } from "../planner/plan";
import { type Change, type Consent, isDrift, keyOf } from "../planner/resource";
import { ApplyError, Failures, type Warn } from "../problems";
import { checkChanges, executeChanges, planChanges } from "../reconcile";
import { resolveResources } from "../resolve";
import { addressesOf, type ServiceFlags, warningsOf } from "./addresses";
import { changeData, extraText, planText, retainedText } from "./plan-view";

export interface ApplyFlags extends ServiceFlags {
  readonly file: readonly string[];
  readonly owner?: string;
  readonly prune?: boolean;
  readonly exact?: boolean;
  readonly keepGoing?: boolean;
  readonly takeOver?: boolean;
  readonly secrets?: string;
  readonly clusterId?: string;
  readonly dev?: boolean;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly allowDataLoss?: boolean;
  readonly allowKeyRemap?: boolean;
}

interface Run {
  readonly plan: Plan;
  readonly planAgain: () => Promise<Plan>;
  readonly connection: Connection;
  readonly warn: Warn;
  /** With --keep-going, this collects the failed resources while the run continues with the others. */
  readonly failures: Failures | undefined;
}

/** The exit status after SIGINT. */
const INTERRUPTED = 130;

/** As with diff(1), status 1 means a difference, and every failure has status 2. */
export async function runDiff(session: Session, flags: ApplyFlags): Promise<void> {
  try {
    await withPlan(session, flags, async ({ plan }) => {
      const changes = plan.changes.filter(isDrift);
      if (changes.length > 0) session.exitCode = 1;
      if (changes.length === 0 && session.settings().output === "table") return session.note("No changes.");
      await session.print({ data: { changes: changes.map(changeData) }, text: () => planText({ ...plan, changes }) });
    });
  } catch (error) {
    await report(session, error instanceof ApplyError ? error : new ApplyError([describeError(error)]));
    session.exitCode = 2;
  }
}

export async function runApply(session: Session, flags: ApplyFlags): Promise<void> {
  const { terminal } = session;
  const isText = session.settings().output === "table";
  const consents: Consent[] = [];
  if (flags.allowDataLoss) consents.push("data-loss");
  if (flags.allowKeyRemap) consents.push("key-remap");
  // The signal is set when the execution begins, so it also shows whether anything may have changed.
  let signal: AbortSignal | undefined;
  try {
    await withPlan(session, flags, async ({ plan, planAgain, connection, warn, failures }) => {
      const done = new Set<Change>();
      const say = (text: string) => (isText ? terminal.output : terminal.notes).write(`${text}\n`);
      if (isText || !(flags.yes || flags.dryRun)) await say(planText(plan));
      try {
        await checkChanges(plan, connection, consents, failures);
        if (flags.dryRun || plan.changes.length === 0) return failures?.throwIfAny();
        if (!flags.yes) await confirm(terminal, flags, plan, planAgain);
        signal = terminal.interrupted();
        const onDone = (change: Change) => {
          done.add(change);
          if (isText && isDrift(change)) void say(`${change.action}d ${printable(keyOf(change))}`);
        };
        await executeChanges(plan, connection, { signal, onDone, warn, failures });
        const count = plan.changes.filter(isDrift).length;
        if (isText && count > 0) await say(`Applied ${countText(count, "change")}.`);
      } finally {
        const changes = plan.changes.map((change) => ({ ...changeData(change), applied: done.has(change) }));
        if (!isText) await session.print({ data: { changes }, text: () => "" });
      }
    });
  } catch (error) {
    if (!(error instanceof ApplyError)) throw error;
    await report(session, error);
    if (signal === undefined) await terminal.notes.write("Nothing was changed.\n");
    session.exitCode = signal?.aborted ? INTERRUPTED : 1;
  }
}

/** Reads the files, connects and computes the plan. It passes the plan to `use`, and then closes the connection. */
async function withPlan(session: Session, flags: ApplyFlags, use: (run: Run) => Promise<void>): Promise<void> {
  const { input, env } = session.terminal;
  if (flags.owner === "") throw usageError("--owner needs a name");
  const warn = warningsOf(session);
  const files = findFiles(flags.file.filter((path) => path !== "-"));
  if (flags.file.includes("-")) files.push({ path: "stdin", text: decodeLines(await buffer(input.chunks())) });
  const empty = flags.prune && files.find(({ text }) => text.trim() === "");
  if (empty)
    throw new ApplyError([`${empty.path} is empty, as after a failed command; to prune what it declared, remove it`]);
  const failures = flags.keepGoing ? new Failures() : undefined;
  const declarations = readDeclarations(files, { env, secretsDir: flags.secrets, warn, failures });
  const connection = new Connection(await addressesOf(session, flags), warn);
  try {
    const resources = await connection.withSecretKeys(
      await resolveResources(declarations, connection, { ...flags, warn }),
    );
    if (flags.prune && resources.length === 0)
      throw new ApplyError(["the input declares no resources, so --prune would delete everything"]);
    const ownership = { owner: flags.owner ?? "default", isOwnerShared: flags.owner === undefined };
    const planAgain = () =>
      planChanges(resources, connection, { ...flags, ...ownership, paused: declarations.paused, warn, failures });
    const plan = await planAgain();
    if (plan.retained.length > 0) warn(retainedText(plan));
    for (const extra of plan.extras) warn(extraText(extra));
    await use({ plan, planAgain, connection, warn, failures });
  } finally {
    await connection.close();
  }
}

async function confirm(
  { input, notes }: Terminal,
  flags: ApplyFlags,
  plan: Plan,
  planAgain: Run["planAgain"],
): Promise<void> {
  if (!input.isTerminal || flags.file.includes("-"))
    throw usageError("nothing was changed; without a terminal, confirm the plan with --yes");
  await notes.write("Apply this plan? [y/N] ");
  let reply = "";
  for await (const chunk of input.chunks()) {
    reply += Buffer.from(chunk).toString();
    if (reply.includes("\n")) break;
  }
  if (!/^y(es)?$/i.test(reply.trim())) throw new ApplyError(["the plan was not confirmed"]);
  // The prompt may have been open for hours, so the plan is computed again.
  if (JSON.stringify((await planAgain()).changes) !== JSON.stringify(plan.changes)) {
    throw new ApplyError(["the cluster has changed since the plan was made; repeat the command"]);
  }
}

function report({ terminal }: Session, { message }: ApplyError): Promise<void> {
  return terminal.notes.write(`${message.replace(/^/gm, "moldau: ")}\n`);
}
