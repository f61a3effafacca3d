// The names, colors and links of stages, which are the boxes of the pipeline graph. An `Owner` is the kind and name of a stage.
import { type Owner, ownerName, ownerTitle, type PipelineStage } from "@moldau/console-api";
import type { Tone } from "../../parts/basics";
import { href } from "../../state/route";
import { visible } from "../../text/layout";
import { byteRate, perSecond } from "../../text/units";

export const STATE_TONES: Partial<Record<PipelineStage["state"], Tone>> = {
  failed: "bad",
  stuck: "bad",
  incident: "warn",
  behind: "warn",
};

export const nameOf = (owner: Owner): string => visible(ownerName(owner));

export const titleOf = (owner: Owner): string => visible(ownerTitle(owner));

/** The rate of a consumer is measured in bytes, and that of any other stage in records. */
export function rateOf({ kind, rate }: PipelineStage): string {
  if (rate === 0) return "idle";
  return kind === "consumer" ? byteRate(rate) : perSecond(rate);
}

/** Returns undefined for a stage that has no page of its own. */
export function pageOf({ kind, name }: Owner): string | undefined {
  if (kind === "topic") return href(["topics", name]);
  if (kind === "connector") return href(["connectors", name]);
  if (kind === "query") return href(["sql", "queries"], { q: name, query: name });
  return ["streams", "queue", "group"].includes(kind) ? href(["groups", name]) : undefined;
}
