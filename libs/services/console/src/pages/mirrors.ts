// The content of `moldau mirror status`, read with the user's permissions.
import type { MirroredTopicStatus, MirrorStatus } from "@moldau/extensions";
import type { MirrorFailureRow, MirrorRow } from "@moldau/console-api";
import {
  hasEnded,
  isBehind,
  isMirrored,
  mirrorFindings,
  readCopiedShares,
  SMALL_LAG_SECONDS,
  stoppedPartitionsOf,
} from "@moldau/inspect";
import { HttpError, validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { text } from "../input";
import { pageOf, type Readers, sortedPageOf } from "./page";
import { textsOf } from "./row-texts";

const mirrorInput = Type.Object({ mirror: text });
const LEVELS = ["problem", "warning", "info"];

type Route = "mirrors" | "mirror" | "mirror-topics" | "mirror-failures" | "mirror-groups" | "mirror-notes";

export const mirrorReads: Readers<Route> = {
  mirrors: async (input, ctx) => sortedPageOf(input, (await mirrorsOf(ctx)).map(rowOf), textsOf.mirrors),

  async mirror(input, ctx) {
    const mirror = await mirrorOf(input, ctx);
    const { sourceClusterId, isFailback, endedMs = null, options, promotion, notes } = mirror;
    return {
      sourceClusterId,
      isFailback,
      endedMs,
      bytesPerSecondMax: options.bytesPerSecondMax,
      declineReasons: promotion?.state === "declined" && !hasEnded(mirror) ? promotion.reasons : [],
      notes: notes.length,
      ...rowOf(mirror),
    };
  },

  async "mirror-topics"(input, ctx) {
    const mirror = await mirrorOf(input, ctx);
    const page = pageOf(input, mirror.topics.toSorted(worstFirst), (topic) => [
      topic.name,
      topic.state,
      stoppedCountOf(topic) > 0 && `${stoppedCountOf(topic)} stopped`,
    ]);
    // The copied fraction of a topic costs requests for offsets, so it is read only for the topics of this page.
    const shares = await readCopiedShares(ctx.admin, Object.assign({}, mirror, { topics: page.rows }));
    const rows = page.rows.map((topic) => ({
      name: topic.name,
      state: topic.state,
      partitions: topic.partitionCount,
      stoppedPartitions: stoppedCountOf(topic),
      lagSeconds: isMirrored(topic) ? topic.lagSeconds : null,
      lagRecords: isMirrored(topic) ? topic.lagRecords : null,
      hasCaughtUp:
        topic.state === "copying" && stoppedCountOf(topic) === 0 && (topic.lagSeconds ?? Infinity) <= SMALL_LAG_SECONDS,
      copiedShare: shares.topics.get(topic.name) ?? null,
    }));
    return { ...page, rows };
  },

  async "mirror-failures"(input, ctx) {
    const rows = (await mirrorOf(input, ctx)).topics.filter(isMirrored).flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partition, stop, problem }): MirrorFailureRow[] => {
        const message = stop?.message ?? problem;
        return message ? [{ topic, partition, stopKind: stop?.kind ?? null, message }] : [];
      }),
    );
    rows.sort((a, b) => Number(a.stopKind === null) - Number(b.stopKind === null));
    return pageOf(input, rows, textsOf["mirror-failures"]);
  },

  "mirror-groups": async (input, ctx) =>
    sortedPageOf(input, (await mirrorOf(input, ctx)).groups, textsOf["mirror-groups"]),

  async "mirror-notes"(input, ctx) {
    const rows = (await mirrorOf(input, ctx)).notes
      .map(({ level, kind, message }) => ({ level, kind, message }))
      .sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level));
    return pageOf(input, rows, textsOf["mirror-notes"]);
  },
};

function mirrorsOf({ cache, admin }: UserContext): Promise<MirrorStatus[]> {
  return cache.get("mirrors", async () => (await admin.mirror({ action: "describe" })).mirrors);
}

async function mirrorOf(input: unknown, ctx: UserContext): Promise<MirrorStatus> {
  const wanted = validateInput(mirrorInput, input).mirror;
  const mirror = (await mirrorsOf(ctx)).find(({ name }) => name === wanted);
  if (mirror === undefined) throw new HttpError(404, `there is no mirror ${wanted}`);
  return mirror;
}

function rowOf(mirror: MirrorStatus): MirrorRow {
  const { name, bootstrap, phase, isPaused, bytesPerSecond } = mirror;
  const isOver = hasEnded(mirror);
  return {
    name,
    bootstrap,
    phase,
    isPaused,
    hasEnded: isOver,
    topics: mirror.topics.length,
    bytesPerSecond,
    lagSeconds: isOver ? null : mirror.lagSeconds,
    lagRecords: isOver ? null : mirror.lagRecords,
    stoppedPartitions: stoppedPartitionsOf(mirror).length,
    findings: mirrorFindings([mirror]).map(({ level, message }) => ({ isDegraded: level === "degraded", message })),
  };
}

function stoppedCountOf(topic: MirroredTopicStatus): number {
  return isMirrored(topic) ? topic.partitions.filter(({ stop }) => stop).length : 0;
}

/** Sorts stopped topics first, then lagging ones. It ignores the size of a lag, which changes with every refresh. */
function worstFirst(a: MirroredTopicStatus, b: MirroredTopicStatus): number {
  const rank = (topic: MirroredTopicStatus) => {
    if (stoppedCountOf(topic) > 0) return 0;
    return isMirrored(topic) && isBehind(topic) ? 1 : 2;
  };
  return rank(a) - rank(b) || (a.name < b.name ? -1 : 1);
}
