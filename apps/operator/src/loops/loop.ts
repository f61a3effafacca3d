import type { Logger } from "@moldau/telemetry";
import type { Reference } from "../core/objects";
import type { OperatorSettings } from "../core/release";
import type { KubernetesApi } from "../kubernetes/api";
import type { Report } from "../kubernetes/events";

export interface Context {
  readonly settings: OperatorSettings;
  readonly api: KubernetesApi;
  readonly log: Logger;
  readonly report: Report;
  /** The operator's pod, for Events that concern no other object. */
  readonly self: Reference;
}

/** A pass reads all that it depends on, so the operator can be killed at any point. */
export interface Loop {
  readonly name: string;
  readonly pauseMs: number;
  pass(): Promise<void>;
}
