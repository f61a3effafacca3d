// A "view copy" is a connector that keeps SQL views as tables in PostgreSQL. It applies their changes one commit of the source
// database at a time. This file finds the offsets at which the topics of the views all show the same commit. Only the server
// that runs the views knows these, so any other server returns the URL of that one. An "obstacle" tells why there is no such
// commit now.
import type { ViewCommit, ViewCommitRequest, ViewObstacle } from "@moldau/extensions";
import type { Caller } from "@moldau/services-kit";
import type { Source } from "@moldau/sql";
import { findView, type Logs, viewColumnsOf } from "./copied-view";
import type { ViewCopyHost } from "./host";

const ALIGNMENT_MS_MAX = 1_000;

type Finding = ViewCommit | { readonly ownerUrl: string };

const obstacle = (kind: ViewObstacle["kind"], message: string) => ({ obstacle: { kind, message } });

/** With `skipsKnown`, it resolves with undefined if the views end at the offsets that the caller has. */
export async function latestCommit(
  { views: wanted }: ViewCommitRequest,
  { caller, host, logs }: { caller: Caller; host: ViewCopyHost; logs: Logs },
  { skipsKnown }: { skipsKnown: boolean },
): Promise<Finding | undefined> {
  const { queries } = host;
  const views = await viewsOf(wanted, caller, host);
  if ("obstacle" in views) return views;
  const nameOf = (index: number): string => wanted[index]!.name;
  for (const [index, { name }] of views.entries()) {
    const cause = queries.progressOf(name)?.obstacle;
    if (cause !== undefined) return obstacle("stopped", `The view ${nameOf(index)} stands still, because ${cause}`);
  }
  const owners = views.map(({ name }) => ownerOf(name, host));
  if (owners.includes(undefined))
    return obstacle("pending", `The view ${nameOf(owners.indexOf(undefined))} is starting, or moving to a server.`);
  if (new Set(owners).size > 1) return obstacle("pending", "The views run on different servers.");
  if (owners[0] !== LOCAL) return { ownerUrl: owners[0]! };

  const tables = views.map(({ name }) => queries.runningQueryOf(name)!);
  const ids = tables.map(({ applicationId }) => applicationId);
  const { ends, faults, isAligned } = await queries.atOneCut(ids, ALIGNMENT_MS_MAX, (isAligned) => ({
    ends: tables.map((table) => table.committedEnd?.()),
    faults: views.map((view) => queries.faultOf(view)),
    isAligned,
  }));
  const wrong = faults.findIndex((fault) => fault !== undefined);
  if (wrong >= 0) return obstacle("stopped", `The view ${nameOf(wrong)} is not copied, because ${faults[wrong]}`);
  if (ends.includes(undefined))
    return obstacle("pending", `The view ${nameOf(ends.indexOf(undefined))} is being computed.`);
  if (!isAligned) return obstacle("pending", "A view is behind the others; SHOW VIEWS shows their lags.");
  if (skipsKnown && wanted.every(({ position }, index) => position?.offset === ends[index])) return undefined;
  const found = await logs.of(views);
  // The ends belong to the definitions and the topics only if no view has been replaced meanwhile.
  const { sources } = (await queries.session(caller)).catalog;
  const replaced = views.findIndex((view) => sources.get(view.name) !== view);
  if (replaced >= 0) return obstacle("pending", `The view ${nameOf(replaced)} has been replaced.`);
  const committed = views.map((view, index) => ({
    name: nameOf(index),
    columns: viewColumnsOf(view),
    end: { log: found[index]!, offset: ends[index]! },
    warning: queries.checkFreshness(view, true)[0],
    lagMs: queries.progressOf(view.name)?.lagMs,
  }));
  for (const [index, { end }] of committed.entries()) {
    const { position } = wanted[index]!;
    // `log` identifies the topic to which the offsets belong. Only a caller that is ahead of this server in the same log needs
    // a check.
    if (position?.log !== end.log || position.offset <= end.offset) continue;
    // A server that has lost its tasks may not have noticed it yet.
    const [logEnd] = (await host.admin.listOffsets([{ topic: views[index]!.topic, partition: 0 }], "latest")).values();
    if (logEnd! >= position.offset) return obstacle("pending", `The view ${nameOf(index)} is behind its table.`);
  }
  return { views: committed };
}

async function viewsOf(wanted: ViewCommitRequest["views"], caller: Caller, { queries }: ViewCopyHost) {
  const known = (await queries.session(caller)).catalog.sources;
  // Another server may just have created a view.
  const names = wanted.flatMap(({ name }) => (findView(name, known) ? [] : name));
  const { sources } = (await queries.session(caller, { names })).catalog;
  const found = wanted.map(({ name }) => findView(name, sources));
  const topics = found.flatMap((source) => source?.topic ?? []);
  await queries.authorize(caller, "READ", topics);
  for (const [index, source] of found.entries()) {
    const { name } = wanted[index]!;
    if (source === undefined) return obstacle("missing", `The view ${name} does not exist.`);
    if (source.view === undefined)
      return obstacle("unsuitable", `${name} is not a view. Create a view that selects its columns.`);
    if (!source.view.isShared)
      return obstacle(
        "unsuitable",
        `The view ${name} does not follow the commits of a database. It must read only captured tables with compacted topics and such views, and have one partition.`,
      );
  }
  return found as Source[];
}

const LOCAL = "local";

/** `LOCAL`, the URL of another server, or undefined while no server runs the view. */
function ownerOf(name: string, { queries }: ViewCopyHost): string | undefined {
  const table = queries.runningQueryOf(name);
  if (table === undefined) return undefined;
  try {
    const [place] = table.topology.queryMetadataForStore(table.materialization.store);
    return place?.isLocal ? LOCAL : place?.activeHost;
  } catch (error) {
    if ((error as { code?: unknown }).code === "STORE_UNAVAILABLE") return undefined;
    throw error;
  }
}
