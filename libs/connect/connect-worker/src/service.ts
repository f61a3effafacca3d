import type { ServiceDefinition } from "@moldau/services-kit";
import { allocateYoung } from "@moldau/threads";
import { readSettings } from "./settings/read-settings";
import { startWorker } from "./start-worker";

export const connectService: ServiceDefinition = {
  name: "moldau-connect",
  title: "connect worker",
  async configure(sources) {
    const { config, ...settings } = await readSettings(sources);
    allocateYoung();
    return {
      ...settings,
      client: config.client,
      start: ({ log, tracing }) => startWorker({ ...config, tracing }, log),
    };
  },
};
