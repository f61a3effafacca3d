import type { Owner, PipelineStage } from "@moldau/console-api";
import type { Tone } from "../../parts/basics";
export declare const STATE_TONES: Partial<Record<PipelineStage["state"], Tone>>;
export declare function nameOf({ kind, name }: Owner): string;
export declare function titleOf(owner: Owner): string;
export declare function rateOf({ kind, rate }: PipelineStage): string;
/** Undefined for a stage that has no page of its own. */
export declare function pageOf({ kind, name }: Owner): string | undefined;
