// Source: LoggingResource.
import { HttpError } from "@moldau/services-kit";
import type { Call, WorkerRoute } from "../http/call";
import { settingsBody } from "../http/request-bodies";
import { levelOf } from "../loggers";
import { loggerRecord } from "../state/config-records";

export const loggerRoutes: readonly WorkerRoute[] = [
  { method: "GET", path: "/admin/loggers", handle: ({ herder }) => herder.loggers.all() },
  { method: "GET", path: "/admin/loggers/:logger", handle: get },
  { method: "PUT", path: "/admin/loggers/:logger", handle: set },
];

function get({ herder, params }: Call): unknown {
  const level = herder.loggers.get(params.logger!);
  if (level === undefined) throw new HttpError(404, `Logger ${params.logger} not found.`);
  return level;
}

async function set({ herder, permissions, params, query, body }: Call): Promise<unknown> {
  await permissions.requireAdministrator();
  const { level: text } = settingsBody(body);
  if (typeof text !== "string") throw new HttpError(400, "Desired 'level' parameter was not specified in request.");
  const level = levelOf(text);
  if (level === undefined) throw new HttpError(404, `invalid log level '${text}'.`);
  if (query.get("scope")?.toLowerCase() !== "cluster") return herder.loggers.set(params.logger!, level);
  await herder.start();
  return herder.leadership.change("", (write) => write([loggerRecord(params.logger!, level)]));
}
