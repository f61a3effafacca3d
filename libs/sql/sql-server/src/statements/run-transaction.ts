// Changes several views atomically. The leader prepares all commands first, and stores them in one record, which is the commit. It then
// stores each command by itself, as any server can apply it. If it fails meanwhile, the next leader continues. Readers wait until the last
// step, and no other change comes between the steps.
import type { Caller } from "@moldau/services-kit";
import { applyCommand, commandOf, SqlError, topicsOf } from "@moldau/sql";
import { deleteTopicOf, type Ports } from "@moldau/sql-engine";
import type { Append } from "../commands/command-store";
import type { PlannedStep } from "../commands/records";
import { dryRun } from "../definitions/check-statements";
import { httpErrorOf } from "../http/errors";
import { sessionOf, type SqlNode } from "../sql-node";
import type { ScriptStep } from "./read-script";
import { commandIdOf, grantsFor, launchOf, prepareChecked, replacesPausedView, runCommand } from "./run-command";
import type { StatementContext } from "./statement-context";

type Context = Omit<StatementContext, keyof ScriptStep>;

/** Topics are deleted and created with the caller's credentials, which only the server that has committed the transaction has. */
const callers = new WeakMap<SqlNode, { readonly caller: Caller; readonly lastSequence: number }>();

/** Runs CREATE VIEW and DROP VIEW statements, so that all or none of them take effect. @throws NotLeader before the commit */
export async function runTransaction(script: readonly ScriptStep[], context: Context): Promise<void> {
  const { node, caller } = context;
  const { store } = node;
  const isOfView = ({ statement }: ScriptStep) =>
    statement.kind === "createView" || (statement.kind === "dropSource" && statement.isView);
  if (!script.every(isOfView)) throw new SqlError("A transaction can only have CREATE VIEW and DROP VIEW.");
  if (script.length === 1) return void (await runCommand(script[0]!.statement, { ...script[0]!, ...context }));
  const before = store.state.statuses.get(marker("cancel").commandId);
  const steps = await store.change(async (append) => {
    // A failure must not leave the topics of earlier statements behind.
    const statements = script.map(({ text: ksql, properties }) => ({ ksql, streamsProperties: properties }));
    const { error } = await dryRun({ statements, topics: [], schemas: [] }, node, caller);
    if (error) throw error.cause;
    const steps = await plan(script, context);
    if (steps.length === 0) return steps;
    callers.set(node, { caller, lastSequence: store.state.sequence + 1 + steps.length });
    await append({ ...marker("commit"), principal: caller.principal, steps });
    return steps;
  });
  context.audit(steps.map(({ commandId }) => commandId));
  // The transaction is committed, so another attempt or another leader finishes it after a failure.
  await finishTransaction(node).catch(() => undefined);
  await store.untilSettled();
  const cancellation = store.state.statuses.get(marker("cancel").commandId);
  if (cancellation && cancellation !== before) throw new SqlError(cancellation.message);
}

/** On the leader, finishes a committed transaction, if there is one. Every change begins with that. */
export async function finishTransaction({ store }: SqlNode): Promise<void> {
  if (store.state.unfinished.length > 0) await store.change(() => Promise.resolve());
}

function marker(action: "commit" | "cancel", message = "The transaction was committed.") {
  return { commandId: `transaction/views/${action}`, command: commandOf({ kind: "none", message }, "") };
}

/** Creates the new topics, except those whose names the transaction has yet to free. */
async function plan(script: readonly ScriptStep[], { node, caller, warn }: Context): Promise<PlannedStep[]> {
  const { ports } = node.clients.of(caller);
  const { principal } = caller;
  const steps: PlannedStep[] = [];
  const freed = new Set<string>();
  let { catalog } = node.store.state;
  for (const { statement, text, properties } of script) {
    let newTopic: PlannedStep["newTopic"];
    const topics: Ports["topics"] = {
      ...ports.topics,
      describe: async (name) => (freed.has(name) ? undefined : ports.topics.describe(name)),
      async create(...topic) {
        const [name, { partitions = 1, replicas = 1 }] = topic;
        if (!freed.delete(name)) return ports.topics.create(...topic);
        newTopic = topic;
        return { partitions, replicas };
      },
    };
    const session = { ...sessionOf(node, caller, properties), catalog, ports: { ...ports, topics }, warn };
    const command = await prepareChecked(statement, session, { node, caller, text });
    if (command.kind === "none") continue;
    const { catalog: next, started } = applyCommand(catalog, command);
    catalog = next;
    for (const topic of topicsOf(command).deletes) freed.add(topic);
    const grants = started && (await grantsFor(node, caller, started, command));
    steps.push({ commandId: commandIdOf(statement), command, principal, grants, newTopic });
    if (!replacesPausedView(started, node)) continue;
    const resume = commandOf({ kind: "controlQuery", action: "RESUME", queryId: started!.id }, text);
    steps.push({ commandId: `resume/${started!.id}/execute`, command: resume, principal });
  }
  return steps;
}

/** Carries out the remaining steps of a transaction. One that the cluster rejects cancels the rest, because it would block all changes. */
export async function runPlannedSteps(node: SqlNode, append: Append): Promise<void> {
  const { store, clients, settings } = node;
  const known = callers.get(node);
  const isKnown = known?.lastSequence === store.state.sequence + store.state.unfinished.length;
  const { ports } = isKnown ? clients.of(known.caller) : clients.own;
  for (const step of store.state.unfinished) {
    try {
      await runStep(step, { node, ports, append });
    } catch (error) {
      const reason = `${step.commandId} has failed: ${(error as Error).message}`;
      settings.log("warn", `a transaction is unfinished, because ${reason}`);
      if ((httpErrorOf(error)?.status ?? 500) >= 500) throw error;
      await append(marker("cancel", `Only a part of the transaction has taken effect, because ${reason}`));
      break;
    }
  }
  callers.delete(node);
}

async function runStep(
  { newTopic, ...record }: PlannedStep,
  { node, ports, append }: { node: SqlNode; ports: Ports; append: Append },
): Promise<void> {
  const { store, cleaner } = node;
  const { command } = record;
  const { started } = applyCommand(store.state.catalog, command);
  if (newTopic) {
    // A former leader may have failed before it deleted the topic.
    await cleaner.awaitRelease(store.state.lastTermination);
    await ports.topics.delete(newTopic[0]);
    await ports.topics.create(...newTopic);
  }
  await append({ ...record, ...(started && (await launchOf(started, node))), isStep: true });
  if (topicsOf(command).deletes.length === 0) return;
  await cleaner.awaitRelease(store.state.lastTermination);
  await deleteTopicOf(command, { catalog: store.state.catalog, ports });
}
