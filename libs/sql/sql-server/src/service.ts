import type { ServiceDefinition } from "@moldau/services-kit";
import { readSettings } from "./read-settings";
import { startSqlServer } from "./start-server";
import { tuneHeap } from "./tune-heap";

export const sqlService: ServiceDefinition = {
  name: "moldau-sql",
  title: "SQL server",
  async configure(sources) {
    const { options, ...settings } = await readSettings(sources);
    tuneHeap();
    return { ...settings, client: options.client, start: (telemetry) => startSqlServer({ ...options, ...telemetry }) };
  },
};
