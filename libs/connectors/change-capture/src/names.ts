import type { ChangeCaptureConfig } from "./config";

type AdjustmentMode = ChangeCaptureConfig["schema.name.adjustment.mode"];

export function topicName(config: ChangeCaptureConfig, ...parts: string[]): string {
  return parts.join(config["topic.delimiter"]).replace(/[^\w.-]/g, "_");
}

export function adjustSchemaName(mode: AdjustmentMode, name: string): string {
  if (mode === "none") return name;
  return mode === "avro" ? name.replace(/^[^A-Za-z_]|[^\w.]/g, "_") : name.replace(/^[^A-Za-z]|[^A-Za-z\d.]/g, escape);
}

export function adjustFieldName(mode: AdjustmentMode, name: string): string {
  if (mode === "none") return name;
  return mode === "avro" ? name.replace(/^(?=\d)|\W/g, "_") : name.replace(/^\d|[^A-Za-z\d]/g, escape);
}

function escape(character: string): string {
  return `_u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
