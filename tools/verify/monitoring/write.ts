// Writes the dashboards in deploy/monitoring: npm run generate -- dashboards
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { dashboards } from "./dashboards";
import { grafanaJson } from "./grafana";

for (const [name, dashboard] of Object.entries(dashboards)) {
  writeFileSync(join(__dirname, "../../../deploy/monitoring", name), grafanaJson(dashboard));
}
