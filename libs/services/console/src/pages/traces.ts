import type { TraceRow } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";
import { labelOf, placeOf, type Trace, tracesOf, workMs } from "@moldau/inspect";
import { pageOf, type Readers } from "./page";

const SAMPLE_MS = 3_000;
const PARTS_MAX = 200;

export const traceReads: Readers<"traces" | "trace"> = {
  async traces(given, visitor) {
    const spans = await (await visitor.inside()).spans({ sampleMs: given.flag("sample") ? SAMPLE_MS : 0 });
    const rows = tracesOf(spans)
      .map(rowOf)
      .sort((a, b) => b.workMs - a.workMs);
    return pageOf(given, rows, ({ request, subject, clientId, id, error }) =>
      [request, subject, clientId, id, error].join(" "),
    );
  },

  async trace(given, visitor) {
    const [trace] = tracesOf(await (await visitor.inside()).spans({ traceId: given.text("id") }));
    if (trace === undefined)
      throw new HttpError(404, "this trace is gone: each process keeps only its last 4,096 spans");
    const parts = trace.parts.slice(0, PARTS_MAX).map((part) => ({
      label: labelOf(part),
      place: placeOf(part),
      depth: part.depth,
      atMs: part.startMs - trace.startMs,
      durationMs: part.durationMs,
      isSlowest: part === trace.slowest,
      error: part.error ?? null,
      attributes: part.attributes,
    }));
    return { ...rowOf(trace), durationMs: trace.durationMs, parts };
  },
};

function rowOf(trace: Trace): TraceRow {
  const { traceId, parts, startMs, slowest } = trace;
  const subjects = parts.map(
    ({ attributes }) => attributes["messaging.destination.name"] ?? attributes["messaging.consumer.group.name"],
  );
  return {
    id: traceId,
    request: parts[0]!.name.replace(/^kafka\./, ""),
    subject: String(subjects.find((each) => each !== undefined) ?? ""),
    clientId: String(parts[0]!.attributes["messaging.client.id"] ?? ""),
    startMs,
    // A fetch may wait at several brokers at once.
    workMs: Math.max(0, workMs(trace)),
    slowest: `${labelOf(slowest)}, ${placeOf(slowest)}`,
    error: parts.find(({ error }) => error !== undefined)?.error ?? null,
  };
}
