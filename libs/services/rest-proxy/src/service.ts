import type { ServiceDefinition } from "@moldau/services-kit";
import { readSettings } from "./settings/read-settings";
import { startRestProxy } from "./start-rest-proxy";

export const restProxyService: ServiceDefinition = {
  name: "moldau-rest",
  title: "REST proxy",
  async configure(sources) {
    const { options, ...settings } = await readSettings(sources);
    return { ...settings, client: options.client, start: (telemetry) => startRestProxy({ ...options, ...telemetry }) };
  },
};
