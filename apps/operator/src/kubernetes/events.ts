import { randomUUID } from "node:crypto";
import type { Logger } from "@moldau/telemetry";
import type { Reference } from "../core/objects";
import { coreKind, type KubernetesApi } from "./api";

/** Kubernetes keeps an Event for an hour, so a lasting condition is reported again before that. */
const REPEAT_MS = 10 * 60_000;
const MESSAGE_LENGTH_MAX = 1_000;

/** Logs a message, and records it for `kubectl describe` and `kubectl events`. It never fails. */
export type Report = (object: Reference, reason: "Changed" | "Waiting" | "Failed", message: string) => Promise<void>;

export function eventReporter(api: KubernetesApi, log: Logger): Report {
  const reportedMs = new Map<string, number>();
  return async ({ apiVersion, kind, metadata: { name, namespace, uid } }, reason, message) => {
    const nowMs = performance.now();
    for (const [key, atMs] of reportedMs) if (nowMs - atMs > REPEAT_MS) reportedMs.delete(key);
    const key = `${uid} ${message}`;
    if (reportedMs.has(key)) return;
    if (reason !== "Changed") reportedMs.set(key, nowMs);
    log[reason === "Failed" ? "warn" : "info"]({ object: `${kind}/${name}`, reason }, message);
    const time = new Date().toISOString();
    await api
      .save({
        ...coreKind("Event"),
        metadata: { name: `${name}.${randomUUID()}`, namespace },
        involvedObject: { apiVersion, kind, name, namespace, uid },
        type: reason === "Failed" ? "Warning" : "Normal",
        reason,
        message: message.slice(0, MESSAGE_LENGTH_MAX),
        source: { component: "moldau-operator" },
        firstTimestamp: time,
        lastTimestamp: time,
      })
      .catch((error: Error) => log.warn(`cannot record an Event: ${error.message}`));
  };
}
