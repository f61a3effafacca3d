import type { KnownNode, ProcessReport, ReportPart } from "@moldau/console-api";
import type { FinishedSpan, SpanQuery } from "@moldau/telemetry";
import type { ClusterView } from "../console/cluster-view";

/**
 * Messages between a process of a local cluster and the process that started it, over Node's IPC channel. The parent asks for the
 * child's status, and the child reports why it cannot start. A child stops when its parent is gone, so that no process is left
 * behind.
 */
export type FromParent =
  /** `metrics`: whether the response contains the metrics. */
  | { type: "status"; id: number; metrics: boolean }
  | { type: "traces"; id: number; query: SpanQuery }
  | { type: "report"; id: number; part: ReportPart }
  | { type: "nodes"; id: number }
  | { type: "stop" }
  | { type: "reopenLog" };
export type FromChild =
  | { type: "status"; id: number; notReady: string[]; addresses: string[]; warnings?: string[]; metrics: string }
  /** A part of the metrics; the status response contains the last part. */
  | { type: "metrics"; id: number; text: string }
  | { type: "traces"; id: number; spans: FinishedSpan[] }
  | { type: "report"; id: number; report: ProcessReport }
  | { type: "nodes"; id: number; nodes: KnownNode[] }
  | { type: "stopAdvances" }
  | { type: "failed"; message: string };

export interface ParentLink {
  /** Reports to the parent why this process ends. */
  failed(message: string): void;
  stopAdvances?(): void;
}

/** The most characters of metrics in one message. */
const PART_LENGTH = 256 * 1024;

/** Answers the parent process; does nothing if there is none. */
export function linkToParent(handlers: {
  status(): { notReady: string[]; addresses: string[]; warnings?: string[] };
  metrics(): Promise<string>;
  traces(query: SpanQuery): Promise<FinishedSpan[]>;
  view: Pick<ClusterView, "nodes" | "ownReport">;
  /** The parent asks for a clean stop, or is gone. */
  stop(reason: string): void;
  /** The log file may have been renamed. */
  reopenLog(): void;
}): ParentLink {
  if (process.send === undefined) return { failed: () => undefined };
  const send = (message: FromChild, sent?: () => void) => {
    if (process.connected) process.send?.(message, undefined, undefined, sent);
    else sent?.();
  };
  /**
   * Sends all parts of the metrics except the last, which it returns. Sending parts avoids blocking the process while everything
   * is encoded.
   */
  const sendParts = async (id: number, metrics: string): Promise<string> => {
    let at = 0;
    for (; at + PART_LENGTH < metrics.length; at += PART_LENGTH) {
      const text = metrics.slice(at, at + PART_LENGTH);
      await new Promise<void>((resolve) => send({ type: "metrics", id, text }, resolve));
    }
    return metrics.slice(at);
  };
  process.on("message", (message: FromParent) => {
    if (message.type === "stop") handlers.stop("requested by the parent process");
    if (message.type === "reopenLog") handlers.reopenLog();
    if (message.type === "traces") {
      const { id, query } = message;
      void handlers.traces(query).then((spans) => send({ type: "traces", id, spans }));
    }
    if (message.type === "report") {
      void handlers.view.ownReport(message.part).then((report) => send({ type: "report", id: message.id, report }));
    }
    if (message.type === "nodes")
      void handlers.view.nodes().then((nodes) => send({ type: "nodes", id: message.id, nodes }));
    if (message.type === "status") {
      const { id } = message;
      // The first rendering of metrics starts a timer of 10 ms (prom-client measures the event loop), so nothing is rendered
      // unless it is asked for.
      const metrics = message.metrics ? handlers.metrics().then((text) => sendParts(id, text)) : Promise.resolve("");
      void metrics.then(
        (metrics) => send({ type: "status", id, ...handlers.status(), metrics }),
        (error: unknown) => send({ type: "status", id, notReady: [String(error)], addresses: [], metrics: "" }),
      );
    }
  });
  process.on("disconnect", () => handlers.stop("the parent process has exited"));
  return { failed: (message) => send({ type: "failed", message }), stopAdvances: () => send({ type: "stopAdvances" }) };
}
