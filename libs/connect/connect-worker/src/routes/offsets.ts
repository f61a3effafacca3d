// The offsets API (KIP-875).
import { formatJson, parseJson as parseExactly, type Value } from "@moldau/connect";
import type { ResolvedConfig } from "@moldau/connect-tasks";
import { HttpError, parseJson, Reply } from "@moldau/services-kit";
import type { Herder } from "../herder/herder";
import { pluginOf } from "../herder/services";
import { type Call, connectorOf, type WorkerRoute } from "../http/call";
import { objectOf } from "../http/request-bodies";
import { taskCountRecord } from "../state/config-records";
import { parseTaskId } from "../state/task-id";

const path = "/connectors/:connector/offsets";

export const offsetRoutes: readonly WorkerRoute[] = [
  { method: "GET", path, needs: "describe", handle: read },
  { method: "PATCH", path, needs: "alter", handle: alter },
  {
    method: "DELETE",
    path,
    needs: "alter",
    handle: (call) => modify(call, "reset", (config) => call.herder.runtime.resetOffsets(config)),
  },
];

async function read(call: Call): Promise<Reply> {
  const { herder } = call;
  const offsets = await herder.runtime.offsets(herder.resolve(connectorOf(call).config));
  return new Reply(200, formatJson({ offsets } as unknown as Value));
}

function alter(call: Call): Promise<unknown> {
  const { offsets } = objectOf(parseJson(call.body, parseExactly), "The request body");
  if (!Array.isArray(offsets) || offsets.length === 0) {
    throw new HttpError(400, "Partitions / offsets need to be provided for an alter offsets request");
  }
  return modify(call, "altered", (config) => call.herder.runtime.alterOffsets(config, offsets));
}

/** Changes the offsets of a stopped connector. It runs in `Leadership.change`, so that the connector cannot be resumed meanwhile. */
function modify(call: Call, verb: string, apply: (config: ResolvedConfig) => Promise<void>): Promise<unknown> {
  const { herder } = call;
  return herder.leadership.change(connectorOf(call).name, async (write) => {
    const { name, config, targetState, tasks } = connectorOf(call);
    if (targetState !== "STOPPED" || tasks.length > 0) {
      throw new HttpError(
        400,
        "Connectors must be in the STOPPED state before their offsets can be modified. " +
          `This can be done for the specified connector by issuing a 'PUT' request to the '/connectors/${name}/stop' endpoint`,
      );
    }
    await whenTasksHaveStopped(herder, name);
    const resolved = herder.resolve(config);
    const unfenced = herder.store.config.unfencedTaskCount(name);
    if (unfenced > 0 && herder.runtime.isExactlyOnce(config) && (await pluginOf(herder, config))?.kind === "source") {
      await herder.runtime.fence(resolved, unfenced);
      await write([taskCountRecord(name, 0)]);
    }
    await apply(resolved);
    return { message: `The offsets for this connector have been ${verb} successfully` };
  });
}

/** Waits until no worker holds a task of the connector, because a task commits its offsets once more while it stops. */
export async function whenTasksHaveStopped({ store, settings }: Herder, name: string): Promise<void> {
  const haveStopped = (): boolean =>
    [...store.statuses.tasks].every(([id, { holder }]) => holder === undefined || parseTaskId(id).connector !== name);
  await store.changed.until(haveStopped, settings.shutdownTimeoutMs + settings.sessionTimeoutMs);
  if (!haveStopped()) throw new HttpError(409, `The tasks of the connector ${name} are still stopping. Try again.`);
}
