import type { MirrorSource } from "@moldau/base";
import { type ConnectionSettings, optionsFromProperties } from "@moldau/client";

export function connectionSettingsOf({ properties = {} }: MirrorSource): Promise<ConnectionSettings> {
  return optionsFromProperties(new Map(Object.entries(properties)), { env: {} });
}
