// Serves the connectors that keep views as tables in PostgreSQL. The server keeps nothing for them, and they read no more than a
// pull query of the same caller could.
import type { IncomingMessage } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { VIEW_COMMIT_PATH, type ViewChanges, type ViewCommit, type ViewCommitRequest } from "@moldau/extensions";
import { type Exchange, HttpError, readBody } from "@moldau/services-kit";
import { findView, Logs } from "./copied-view";
import type { ViewCopyHost } from "./host";
import { latestCommit } from "./latest-commit";
import { readChanges } from "./read-changes";
import { parseChangesRequest, parseCommitRequest } from "./requests";

const REQUEST_BYTES_MAX = 256 * 1024;
const COMMIT_BYTES_MAX = 16 * 1024 * 1024;
/** Each page is in memory until its response is sent. */
const READS_MAX = 16;
const POLL_MS = 100;
/** Marks a forwarded request, which is not forwarded again: two servers may each take the other for the owner. */
const FORWARDED = "moldau-forwarded-commit";

export class ViewCopyRoutes {
  private readonly logs: Logs;
  private reads = 0;

  constructor(private readonly host: ViewCopyHost) {
    this.logs = new Logs(host.admin);
  }

  /** Responds when the views have a commit that the caller lacks, when an obstacle needs an operator, or after the wait. */
  async commit({ request, response }: Exchange): Promise<ViewCommit> {
    const { host, logs } = this;
    const caller = await host.queries.authenticate(request);
    const body = parseCommitRequest(await readBody(request, REQUEST_BYTES_MAX));
    const endMs = performance.now() + body.waitMs;
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    for (; ; await delay(POLL_MS)) {
      const isLast = performance.now() >= endMs || closed.signal.aborted;
      const found = await latestCommit(body, { caller, host, logs }, { skipsKnown: !isLast });
      if (found === undefined) continue;
      if ("ownerUrl" in found) {
        const waitMs = Math.max(0, Math.round(endMs - performance.now()));
        return this.forward({ ...body, waitMs }, { url: found.ownerUrl, request, signal: closed.signal });
      }
      if (isLast || found.obstacle?.kind !== "pending") return found;
    }
  }

  async changes({ request, response }: Exchange): Promise<{ changes: ViewChanges[] }> {
    const { host } = this;
    const caller = await host.queries.authenticate(request);
    const ranges = parseChangesRequest(await readBody(request, REQUEST_BYTES_MAX));
    const { sources } = (await host.queries.session(caller)).catalog;
    const views = ranges.map(({ name, columnCount }) => {
      const source = findView(name, sources);
      if (source?.view === undefined || source.columns.length !== columnCount) throw replaced(name);
      return source;
    });
    const topics = views.map(({ topic }) => topic);
    await host.queries.authorize(caller, "READ", topics);
    if (response.destroyed) return { changes: [] };
    if (this.reads >= READS_MAX) throw new HttpError(429, "Too many copies of views are reading from this server.");
    this.reads++;
    response.once("close", () => this.reads--);
    const changes = await Promise.all(views.map((view, index) => readChanges(view, ranges[index]!, host)));
    const logs = await this.logs.of(views);
    const outdated = ranges.find(({ to }, index) => to.log !== logs[index]);
    if (outdated) throw replaced(outdated.name);
    return { changes };
  }

  private async forward(
    body: ViewCommitRequest,
    { url, request, signal }: { url: string; request: IncomingMessage; signal: AbortSignal },
  ): Promise<ViewCommit> {
    const { queries, forwarder } = this.host;
    const moving: ViewCommit = { obstacle: { kind: "pending", message: `The views have not started on ${url}.` } };
    if (request.headers[FORWARDED] !== undefined || !(await queries.isPeer(url))) return moving;
    const { authorization } = request.headers;
    const headers = { "content-type": "application/json", [FORWARDED]: "1", ...(authorization && { authorization }) };
    const unreachable = ({ message }: Error): never => {
      throw new HttpError(503, `The server ${url}, which runs the views, does not respond: ${message}`);
    };
    const reply = await forwarder
      .post(new URL(VIEW_COMMIT_PATH, url).href, { headers, body: JSON.stringify(body), signal })
      .catch(unreachable);
    const text = String(await readBody(reply, COMMIT_BYTES_MAX).catch(unreachable));
    if (reply.statusCode !== 200) unreachable(new Error(`status ${reply.statusCode}, ${text.slice(0, 300)}`));
    return JSON.parse(text) as ViewCommit;
  }
}

function replaced(name: string): HttpError {
  return new HttpError(409, `The view ${name} has been replaced or dropped.`);
}
