// Finds the function that blocked the event loop in a CPU profile of the server.
import { readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { type CallFrame, functionNameOf } from "../bench/profile-summary";
import type { Profiled, Span } from "./server";

/** A function is responsible for a turn if it took at least this share of it, including the functions it called. */
const responsibleShare = 0.5;

/**
 * The innermost function of this repository that ran for at least half of a span, as `file:line function`. Frames of Node and of
 * packages count for their caller.
 */
export function responsibleFunction(
  { profile, startUs }: Profiled,
  span: Span,
  sourceOf: (frame: CallFrame) => string | undefined,
): string {
  const from = startUs + span.fromMs * 1000;
  const to = startUs + span.toMs * 1000;
  const totals = new Map<number, number>();
  const parents = new Map<number, number>();
  for (const { id, children } of profile.nodes) for (const child of children ?? []) parents.set(child, id);
  let at = profile.startTime;
  let spanUs = 0;
  profile.samples.forEach((id, i) => {
    const deltaUs = Math.max(0, profile.timeDeltas[i]!);
    at += deltaUs;
    if (at < from || at > to) return;
    spanUs += deltaUs;
    for (let node: number | undefined = id; node !== undefined; node = parents.get(node)) {
      totals.set(node, (totals.get(node) ?? 0) + deltaUs);
    }
  });
  const frames = new Map(profile.nodes.map(({ id, callFrame }) => [id, callFrame]));
  const depthOf = (id: number): number => {
    let depth = 0;
    for (let node = parents.get(id); node !== undefined; node = parents.get(node)) depth++;
    return depth;
  };
  const responsible = [...totals]
    .filter(([, us]) => us >= spanUs * responsibleShare)
    .map(([id]) => id)
    .sort((a, b) => depthOf(b) - depthOf(a));
  for (const id of responsible) {
    const frame = frames.get(id)!;
    const source = sourceOf(frame);
    if (source !== undefined) return `${source} ${functionNameOf(frame)}`;
  }
  return responsible.length > 0 ? functionNameOf(frames.get(responsible[0]!)!) : "several functions";
}

/** Maps frames of the bundle to files and lines of this repository. */
export function sourcesOf(bundle: string): (frame: CallFrame) => string | undefined {
  let map: SourceMap | undefined;
  return ({ url, lineNumber, columnNumber }) => {
    if (!url.endsWith(bundle)) return undefined;
    // Only a build for measurements has the file, and only a profile needs it.
    map ??= new SourceMap(JSON.parse(readFileSync(`${bundle}.map`, "utf8")));
    const entry = map.findEntry(lineNumber, columnNumber);
    if (!("originalSource" in entry)) return undefined;
    const file = /(?:libs|apps)\/.*/.exec(entry.originalSource)?.[0];
    return file === undefined || file.includes("node_modules") ? undefined : `${file}:${entry.originalLine + 1}`;
  };
}
