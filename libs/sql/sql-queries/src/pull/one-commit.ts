// A query that reads several views must see all of them at the same commit of their source database. It therefore "pins" them
// first: the server that computes the views takes a snapshot of each at one commit, and keeps these until the query has ended.
// This applies to views that follow commits, that is, that advance one database transaction at a time.
import { randomUUID } from "node:crypto";
import { Types } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import { quoteName, type Source } from "@moldau/sql";
import type { QueryHost, ViewSnapshot } from "../host";
import type { PreparedQuery, QueryRequest, Services } from "../prepared-query";
import type { QueryRun } from "../running/query-run";
import { backOff, untilReadable } from "./readable-views";
import { readableSnapshotOf, retrying, tableOf, withHttpErrors } from "./store-rows";
import { NOT_COMPUTED, type Pinned } from "./view-snapshots";

/** How long a query waits for a view that has not reached the commit of the others, in all and for one attempt. */
const ALIGNMENT = { msMax: 5_000, attemptMs: 1_000 };

/** The snapshots that a query holds until `close`. They are aligned if all of them show the same commit. */
interface Pin {
  readonly pinned: Pinned | undefined;
  readonly isAligned: boolean;
  /** The staleness warnings of the server that computes the views. Only that server knows their lag and their failures. */
  readonly warnings: readonly string[];
  close(): void;
}

/** Runs `work` while the views among `sources` are pinned. `work` must read through the services that it receives. */
export async function atOneCommit<T>(
  sources: readonly Source[],
  request: QueryRequest,
  services: Services,
  run: QueryRun,
  work: (services: Services) => Promise<T>,
): Promise<T> {
  const views = [...new Map(sources.map((each) => [each.name, each])).values()].filter(({ view }) => view?.isShared);
  if (views.length === 0) return work(services);
  const pin = await pinAligned(views, request, services, run);
  try {
    run.warnOfStaleness(pin.warnings);
    return await work({ ...services, pinned: pin.pinned });
  } finally {
    pin.close();
  }
}

/** Rejects with 409 if several views do not reach one commit. */
async function pinAligned(
  views: readonly Source[],
  request: QueryRequest,
  services: Services,
  run: QueryRun,
): Promise<Pin> {
  const names = views.map(({ name }) => quoteName(name)).join(", ");
  const deadlineMs = performance.now() + ALIGNMENT.msMax;
  for (let retries = 0; ; retries++) {
    const pin = await retrying(names, run, () => pinAnywhere(views, request, services, run));
    if (pin.isAligned || views.length === 1) return pin;
    pin.close();
    await untilReadable(views, services.host, run.signal);
    if (performance.now() >= deadlineMs) {
      const cause = pin.warnings[0] ?? "Try again later; SHOW VIEWS shows their lags.";
      throw new HttpError(
        NOT_COMPUTED,
        `${names} cannot be read together, because they show different commits. ${cause}`,
      );
    }
    await backOff(retries, run.signal);
  }
}

/** Serves `atOneCommit` of another server. Its only row has the id for the reads, and the pin lasts until that server disconnects. */
export function preparePin(views: readonly Source[], { host, pins }: Services): PreparedQuery {
  return {
    kind: "pull",
    idPrefix: "PINNED",
    columns: [
      { name: "id", type: Types.STRING },
      { name: "isAligned", type: Types.BOOLEAN },
      { name: "warnings", type: Types.array(Types.STRING) },
    ],
    hasFinalMessage: false,
    async execute(run) {
      const [id, pin] = [randomUUID(), await withHttpErrors(() => pinHere(views, host))];
      pins.set(id, pin.pinned!);
      try {
        run.emit([id, pin.isAligned, pin.warnings]);
        await run.flush();
        if (!run.signal.aborted) await new Promise((resolve) => run.signal.addEventListener("abort", resolve));
      } finally {
        pins.delete(id);
        pin.close();
      }
    },
  };
}

/** Pins the views on the server that runs them, which may be this one. The pin is empty if they run on several servers. */
async function pinAnywhere(
  views: readonly Source[],
  request: QueryRequest,
  { host, peers }: Services,
  run: QueryRun,
): Promise<Pin> {
  const running = views.filter(({ name }) => host.runningQueryOf(name)?.wholeSnapshot);
  const places = running.map(({ name }) => {
    const { topology, materialization } = tableOf(name, host);
    return topology.queryMetadataForStore(materialization.store)[0]!;
  });
  if (places.some(({ isLocal, activeHost }) => !isLocal && activeHost === undefined))
    throw new HttpError(503, "a view is moving");
  // The empty string stands for this server. Views can be pinned only if all of them run on one server.
  const [url, other] = new Set(places.map(({ isLocal, activeHost }) => (isLocal ? "" : activeHost!)));
  if (url === undefined || other !== undefined)
    return { pinned: undefined, isAligned: false, warnings: [], close() {} };
  const names = running.map(({ name }) => name);
  const pin = url === "" ? await pinHere(running, host) : await peers.pin(url, names, request, run);
  return { ...pin, isAligned: pin.isAligned && running.length === views.length };
}

function pinHere(views: readonly Source[], host: QueryHost): Promise<Pin> {
  const names = views.map(({ name }) => name);
  const ids = names.map((name) => tableOf(name, host).applicationId);
  return host.atOneCut(ids, names.length > 1 ? ALIGNMENT.attemptMs : 0, (isAligned) => {
    const warnings = views.flatMap((view) => host.checkFreshness(view, true));
    const local = new Map<string, ViewSnapshot>();
    const close = (): void => local.forEach((snapshot) => snapshot.close());
    try {
      for (const view of views) {
        const snapshot = readableSnapshotOf(view, host);
        if (snapshot) local.set(view.name, snapshot);
      }
    } catch (error) {
      close();
      throw error;
    }
    return { pinned: { local }, isAligned: isAligned && local.size === names.length, warnings, close };
  });
}
