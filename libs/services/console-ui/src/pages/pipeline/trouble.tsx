// The pages of queries, connectors and groups repeat what the Pipeline page finds wrong with them, so that the pages agree.
import { type Trouble, withPeriod } from "@moldau/console-api";
import { Badge } from "../../parts/basics";
import { visible } from "../../text/layout";
import { STATE_TONES } from "./stage-text";

/** Stands beside the state that the workload itself reports, unless it would only repeat that. */
export function TroubleBadge({ of: { state, trouble } }: { of: { state: string; trouble?: Trouble } }) {
  if (trouble === undefined || (trouble.state === "failed" && ["FAILED", "ERROR"].includes(state))) return null;
  return (
    <span title={trouble.problem}>
      {" "}
      <Badge tone={STATE_TONES[trouble.state]}>{trouble.state}</Badge>
    </span>
  );
}

export function TroubleNotice({ of }: { of: Trouble | undefined }) {
  return of ? <p class={`notice ${STATE_TONES[of.state] ?? ""}`}>{withPeriod(visible(of.problem))}</p> : null;
}
