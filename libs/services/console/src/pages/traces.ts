import type { TraceRow } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { labelOf, placeOf, type Trace, tracesOf, workMs } from "@moldau/inspect";
import { Type } from "@moldau/validation";
import { flag, text } from "../input";
import { pageOf, type Readers } from "./page";

const SAMPLE_MS = 3_000;
const PARTS_MAX = 200;

const tracesInput = Type.Object({ sample: flag });
const traceInput = Type.Object({ id: text });

export const traceReads: Readers<"traces" | "trace"> = {
  async traces(input, ctx) {
    const { sample } = validateInput(tracesInput, input);
    const spans = await (await ctx.clusterReports()).spans({ sampleMs: sample === "true" ? SAMPLE_MS : 0 });
    const rows = tracesOf(spans)
      .map(rowOf)
      .sort((a, b) => b.workMs - a.workMs);
    return pageOf(input, rows, ({ request, subject, clientId, id, error }) =>
      [request, subject, clientId, id, error].join(" "),
    );
  },

  async trace(input, ctx) {
    const { id } = validateInput(traceInput, input);
    const [trace] = tracesOf(await (await ctx.clusterReports()).spans({ traceId: id }));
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
