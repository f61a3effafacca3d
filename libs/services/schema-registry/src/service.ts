import type { ServiceDefinition } from "@moldau/services-kit";
import { readSettings } from "./read-settings";
import { startRegistry } from "./start-registry";

export const registryService: ServiceDefinition = {
  name: "moldau-registry",
  title: "schema registry",
  async configure(sources) {
    const { options, ...settings } = await readSettings(sources);
    return { ...settings, client: options.client, start: (telemetry) => startRegistry({ ...options, ...telemetry }) };
  },
};
