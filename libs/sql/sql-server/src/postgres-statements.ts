// The statements that clients of the PostgreSQL port send. Only the leader can run them, so the other servers post them to it.
import { text as readText } from "node:stream/consumers";
import { auditChange, HttpError, NotLeader } from "@moldau/services-kit";
import { SqlError } from "@moldau/sql";
import type { PostgresHost, Requester } from "@moldau/sql-postgres";
import { dryRun } from "./definitions/check-statements";
import { httpErrorOf } from "./http/errors";
import { sessionOf, type SqlNode } from "./sql-node";
import { readScript } from "./statements/read-script";
import { runTransaction } from "./statements/run-transaction";

const RETRY_MS = 200;

export function postgresStatementsOf(node: SqlNode): Pick<PostgresHost, "latestSession" | "check" | "run"> {
  return {
    async latestSession(caller) {
      await node.store.refresh();
      await node.store.untilSettled();
      return sessionOf(node, caller, {});
    },
    async check(caller, statements) {
      const request = { statements: statements.map((ksql) => ({ ksql })), topics: [], schemas: [] };
      const result = await dryRun(request, node, caller);
      // A lack of permissions keeps its status.
      if (result.error && httpErrorOf(result.error.cause)?.status !== 400) throw result.error.cause;
      return result;
    },
    async run(requester, statements) {
      const { election } = node.store;
      const deadlineMs = performance.now() + 2 * election.sessionTimeoutMs;
      while (election.leader === undefined && performance.now() < deadlineMs)
        await election.changed.until(() => election.leader !== undefined, RETRY_MS);
      return (election.isLeader ? runHere : runOnLeader)(node, requester, statements.join("\n"));
    },
  };
}

async function runHere(node: SqlNode, { caller, authorization, address }: Requester, script: string) {
  const warnings = new Set<string>();
  const change = { request: { socket: { remoteAddress: address } }, principal: caller.principal, api: "PostgreSQL" };
  await runTransaction(await readScript(script, { properties: {}, variables: {} }), {
    node,
    caller,
    authorization,
    // A commit runs to its end, also if the client has gone.
    signal: new AbortController().signal,
    warn: (message) => void warnings.add(message),
    audit: (names) => auditChange(node.settings.log, { ...change, names }),
  });
  return [...warnings];
}

async function runOnLeader({ store, forwarder }: SqlNode, { authorization }: Requester, ksql: string) {
  const { leader } = store.election;
  // Any principal that can win the election would otherwise receive the caller's credentials.
  if (leader === undefined || !store.isServer(leader)) throw new NotLeader();
  const response = await forwarder
    .post(`${leader}/ksql`, {
      headers: { "content-type": "application/json", ...(authorization && { authorization }) },
      body: JSON.stringify({ ksql, isTransaction: true }),
      signal: new AbortController().signal,
    })
    .catch(({ message }: Error) => {
      throw new HttpError(503, `The leader ${leader} has not responded, and may have run the statements: ${message}`);
    });
  const body: unknown = JSON.parse(await readText(response));
  await store.refresh();
  if (response.statusCode === 200)
    return (body as { warnings: { message: string }[] }[]).flatMap(({ warnings }) =>
      warnings.map(({ message }) => message),
    );
  const { message } = body as { message: string };
  throw response.statusCode === 400 ? new SqlError(message) : new HttpError(response.statusCode!, message);
}
