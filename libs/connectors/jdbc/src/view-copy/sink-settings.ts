import { requireConfig } from "@moldau/connect";
import { sinkKeys, type SinkSettings } from "../sink/config";
import type { ViewCopyContext } from "./config";

/** The settings with which the JDBC sink's connection, fence and statements serve a copy of views. */
export function sinkSettingsOf({ config }: ViewCopyContext): SinkSettings {
  const { "connection.url": url, "connection.user": user, "connection.password": password } = config;
  const defaults = requireConfig({ config: sinkKeys }, { "connection.url": url, "fencing.enabled": "true" });
  return { ...defaults, "connection.user": user, "connection.password": password, isDebezium: false };
}
