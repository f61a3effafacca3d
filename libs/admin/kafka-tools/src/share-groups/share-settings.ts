import type { ShareConsumerOptions } from "@moldau/client";
import { ToolError } from "../tool-error";

/** The client's options for the properties of Java's share consumer, and Java's defaults where the two differ. */
export function shareSettings(properties: ReadonlyMap<string, string>): Pick<
  ShareConsumerOptions,
  "acquireMode" | "maxWaitMs" | "fetchBytesMax" | "rack" | "configureGroup"
> & { maxRecords: number } {
  const invalid = (key: string, why: string) =>
    new ToolError(`Invalid value ${properties.get(key)} for configuration ${key}: ${why}`);
  const number = (key: string): number | undefined => {
    const text = properties.get(key)?.trim();
    if (text !== undefined && !/^\d+$/.test(text)) throw invalid(key, "Not a number of type INT");
    return text === undefined ? undefined : Number(text);
  };
  const acquireMode = properties.get("share.acquire.mode")?.toLowerCase() ?? "batch_optimized";
  if (acquireMode !== "batch_optimized" && acquireMode !== "record_limit") {
    throw invalid("share.acquire.mode", "The value must either be 'batch_optimized' or 'record_limit'.");
  }
  return {
    acquireMode,
    configureGroup: false,
    maxWaitMs: number("fetch.max.wait.ms"),
    fetchBytesMax: number("fetch.max.bytes"),
    rack: properties.get("client.rack") || undefined,
    maxRecords: number("max.poll.records") ?? 500,
  };
}
