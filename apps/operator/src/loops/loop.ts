import type { Logger } from "@moldau/telemetry";
import type { Reference } from "../core/objects";
import type { OperatorSettings } from "../core/release";
import type { KubernetesApi } from "../kubernetes/api";
import type { Report } from "../kubernetes/events";
import type { Monitor } from "../monitor";

export interface Context {
  readonly settings: OperatorSettings;
  readonly api: KubernetesApi;
  readonly log: Logger;
  readonly report: Report;
  readonly monitor: Monitor;
  /** The operator's pod, for Events that concern no other object. */
  readonly self: Reference;
}

/** A pass reads all that it depends on, so the operator can be killed at any point. */
export interface Loop {
  readonly name: string;
  readonly pauseMs: number;
  readonly pass: () => Promise<void>;
}

/** Reports a failure as an Event. Resolves with whether the pass has succeeded. */
export function attempt({ monitor, report, self }: Context, { name, pass }: Omit<Loop, "pauseMs">): Promise<boolean> {
  return monitor.during(name, pass).then(
    () => true,
    async (error: Error) => {
      await report(self, "Failed", `${name}: ${error.message}`);
      return false;
    },
  );
}
