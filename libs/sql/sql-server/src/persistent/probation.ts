// Finds the query that crashes a server's process. After repeated crashes, the server starts its queries one at a time, and
// tells the parent process which one is "on trial". If it crashes again, that query is the "culprit", which the next start
// pauses.
import { setTimeout as delay } from "node:timers/promises";
import { parseStatement, quoteName } from "@moldau/sql";
import { prepare } from "@moldau/sql-engine";
import type { Culprit, Probation } from "../options";
import type { SqlNode } from "../sql-node";
import type { HostedQuery } from "./hosted-query";

const POLL_MS = 100;
/** The longest trial outlasts the group session of the crashed process, whose tasks the first query waits for. */
const TRIAL_POLLS_MAX = 150;
/** A task can have read all its input before it has processed and committed it. */
const SETTLED_POLLS = 5;

/** Pauses the culprit, and starts each other query when the one before it has caught up. Never rejects. */
export async function startOneByOne(node: SqlNode, { culprit, onTrial }: Probation): Promise<void> {
  const { store, runner, settings } = node;
  if (culprit !== undefined) {
    await pauseWithReason(node, culprit).catch(({ message }: Error) =>
      settings.log("warn", `cannot pause the query ${culprit.queryId}: ${message}`),
    );
  }
  for (const { id } of store.state.queries.values()) {
    await onTrial(id);
    runner.admit(id);
    for (let polls = 0, settled = 0; polls < TRIAL_POLLS_MAX && settled < SETTLED_POLLS; polls++) {
      await delay(POLL_MS, undefined, { ref: false });
      settled = isSettled(runner.queries.get(id)) ? settled + 1 : 0;
    }
  }
  runner.admitAll();
  await onTrial(undefined);
}

function isSettled(hosted: HostedQuery | undefined): boolean {
  if (hosted === undefined) return false;
  if (hosted.hasError || hosted.query.isPaused) return true;
  const { state, lag, tasks = [] } = hosted.running?.execution.status() ?? {};
  return state === "RUNNING" && lag === 0 && tasks.length > 0;
}

/** Pauses a query on behalf of the server. Its result cannot be read until it is resumed. */
export async function pauseWithReason(node: SqlNode, { queryId, reason }: Culprit): Promise<void> {
  const { store, clients, functions } = node;
  const text = `PAUSE ${quoteName(queryId)};`;
  await store.change(async (append) => {
    const session = { catalog: store.state.catalog, ports: clients.own.ports, functions };
    const command = await prepare(parseStatement(text), session, { text });
    if (command.kind !== "controlQuery") return;
    await append({ commandId: `pause/${queryId}/execute`, command: { ...command, reason } });
  });
}
