import type { ServiceDefinition } from "@moldau/services-kit";
import { readSettings } from "./settings/read-settings";
import { startWorker } from "./start-worker";
import { tuneHeap } from "./tune-heap";

export const connectService: ServiceDefinition = {
  name: "moldau-connect",
  title: "connect worker",
  async configure(sources) {
    const { config, ...settings } = await readSettings(sources);
    tuneHeap();
    return {
      ...settings,
      client: config.client,
      start: ({ log, tracing }) => startWorker({ ...config, tracing }, log),
    };
  },
};
