// Dry runs, and the replay of dead letters. Kafka has neither.
import { REPLAY_MS } from "@moldau/connect-tasks";
import { connectorOf, type Call, type WorkerRoute } from "../http/call";
import { configOf, settingsBody, withName } from "../http/request-bodies";
import { rejectErrors, submit, validate } from "../http/submitted-config";
import { configView } from "../http/views";
import { errorView } from "./statistics";

export const recordRoutes: readonly WorkerRoute[] = [
  { method: "POST", path: "/connectors/:connector/dry-run", needs: "alter", isReadOnly: true, handle: dryRun },
  { method: "POST", path: "/connectors/:connector/replay", needs: "alter", timeoutMs: REPLAY_MS, handle: replay },
];

/** Runs the configuration in the body, or else the stored one, with the same checks as if the caller had sent it. */
async function dryRun(call: Call): Promise<unknown> {
  const { herder, body, params } = call;
  const given = body.length > 0 ? configOf(settingsBody(body)) : await configView(herder, connectorOf(call).config);
  const submitted = await submit(call, withName(params.connector!, given));
  rejectErrors((await validate(call, submitted)).errors);
  await herder.start();
  const { records, errors } = await herder.runtime.dryRun(submitted.resolved);
  return {
    records: records.map(({ timestampMs, ...record }) => ({ ...record, timestamp: timestampMs })),
    errors: errors.map((error) => errorView(error, true)),
  };
}

/** Replays the dead letters. `Leadership.change` serializes replays, because two at once would write the same records twice. */
function replay(call: Call): Promise<unknown> {
  const { herder } = call;
  const { name } = connectorOf(call);
  return herder.leadership.change(`${name}\0replay`, () =>
    herder.runtime.replay(herder.resolve(connectorOf(call).config)),
  );
}
