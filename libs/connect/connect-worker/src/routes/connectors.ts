// Creating, reading, changing and deleting connectors. Source: ConnectorsResource.
import { isDeepStrictEqual } from "node:util";
import type { Properties } from "@moldau/connect";
import { remainingSlotWarning } from "@moldau/extensions";
import { HttpError, Reply } from "@moldau/services-kit";
import type { WriteConfigs } from "../herder/leadership";
import { type Call, connectorOf, type WorkerRoute } from "../http/call";
import { configOf, objectOf, patchOf, settingsBody, withName } from "../http/request-bodies";
import { rejectErrors, submit, validate } from "../http/submitted-config";
import { configView, infoView, statusView } from "../http/views";
import { connectorRecord, deletionRecords, type TargetState, targetStateRecord } from "../state/config-records";
import { statisticsOf } from "./statistics";

const initialStates: ReadonlyMap<string, TargetState> = new Map([
  ["RUNNING", "STARTED"],
  ["PAUSED", "PAUSED"],
  ["STOPPED", "STOPPED"],
]);

export const connectorRoutes: readonly WorkerRoute[] = [
  { method: "GET", path: "/connectors", handle: list },
  { method: "POST", path: "/connectors", handle: create },
  {
    method: "GET",
    path: "/connectors/:connector",
    needs: "describe",
    handle: (call) => infoView(call.herder, connectorOf(call)),
  },
  { method: "DELETE", path: "/connectors/:connector", needs: "alter", handle: remove },
  {
    method: "GET",
    path: "/connectors/:connector/config",
    needs: "describe",
    handle: (call) => configView(call.herder, connectorOf(call).config),
  },
  { method: "PUT", path: "/connectors/:connector/config", needs: "alter", handle: put },
  { method: "PATCH", path: "/connectors/:connector/config", needs: "alter", handle: patch },
  { method: "GET", path: "/connectors/:connector/tasks", needs: "describe", handle: listTasks },
];

async function list(call: Call): Promise<unknown> {
  const { herder, permissions, query } = call;
  const stored = new Map(herder.store.config.connectors);
  const names = await permissions.filter("describe", [...stored.keys()].sort());
  if (!query.has("expand")) return names;
  const connectors = names.map((name) => stored.get(name)!);
  const wants = (expansion: string): boolean => query.getAll("expand").includes(expansion);
  const statistics = wants("statistics") ? await statisticsOf(call, connectors) : [];
  const entries = connectors.map(async (connector, i) => {
    const status = wants("status") ? await statusView(call, connector) : undefined;
    const info = wants("info") ? await infoView(herder, connector) : undefined;
    return [connector.name, { status, info, statistics: statistics[i] }] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

async function create(call: Call): Promise<Reply> {
  const { name: givenName, config: givenConfig, initial_state: state = null, ...others } = settingsBody(call.body);
  // The output of GET /connectors/NAME can be sent as it is.
  const unknown = Object.keys(others).find((field) => field !== "tasks" && field !== "type");
  if (unknown !== undefined) {
    throw new HttpError(
      400,
      `The field ${unknown} is unknown. Send {"name": …, "config": {…}}, with the connector's keys in config.`,
    );
  }
  const name = typeof givenName === "string" ? givenName.trim() : "";
  const given = withName(name, configOf(objectOf(givenConfig, "config")));
  const initialState = typeof state === "string" ? initialStates.get(state.toUpperCase()) : undefined;
  if (state !== null && initialState === undefined)
    throw new HttpError(400, "initial_state must be RUNNING, PAUSED or STOPPED.");
  await call.permissions.require("alter", name);
  call.names.push(name);
  return changeOnLeader(call, name, (write) => {
    if (call.herder.store.config.connectors.has(name)) throw new HttpError(409, `Connector ${name} already exists`);
    return store(call, write, given, initialState);
  });
}

function put(call: Call): Promise<Reply> {
  const name = call.params.connector!;
  const given = withName(name, configOf(settingsBody(call.body)));
  return changeOnLeader(call, name, (write) => store(call, write, given));
}

/**
 * Changes some keys of a connector. The patch is applied to the masked configuration, so the same rules protect its secrets
 * as in a PUT request.
 */
function patch(call: Call): Promise<Reply> {
  const changes = patchOf(settingsBody(call.body));
  const { name } = connectorOf(call);
  return changeOnLeader(call, name, async (write) => {
    const merged = { ...(await configView(call.herder, connectorOf(call).config)), ...changes };
    const entries = Object.entries(merged).flatMap(([key, value]) => (value === null ? [] : [[key, value] as const]));
    return store(call, write, withName(name, Object.fromEntries(entries)));
  });
}

function remove(call: Call): Promise<void> {
  const { name } = connectorOf(call);
  return changeOnLeader(call, name, async (write) => {
    const { config, tasks } = connectorOf(call);
    await write(deletionRecords(name, tasks.length));
    call.herder.log("info", `deleted the connector ${name}`);
    const slot = remainingSlotWarning(config);
    if (slot) call.herder.log("warn", `connector ${name}: ${slot}`);
  });
}

async function changeOnLeader<T>(
  { herder }: Call,
  name: string,
  decide: (write: WriteConfigs) => Promise<T>,
): Promise<T> {
  await herder.start();
  return herder.leadership.change(name, decide);
}

/** Validates the configuration, and writes it to the config topic. An unchanged configuration only restarts the connector. */
async function store(call: Call, write: WriteConfigs, given: Properties, initialState?: TargetState): Promise<Reply> {
  const { herder } = call;
  const { connectors } = herder.store.config;
  const name = given.name!;
  if (!("connector.class" in given)) throw new HttpError(400, "Connector config contains no connector type");
  const submitted = await submit(call, given);
  const { errors, warnings } = await validate(call, submitted);
  rejectErrors(errors);
  for (const warning of warnings) herder.log("warn", `connector ${name}: ${warning}`);

  const secretKeys = await herder.runtime.secretKeys(submitted.config);
  const before = connectors.get(name);
  if (isDeepStrictEqual(before?.config, submitted.config)) {
    herder.restartConnector(name);
  } else {
    // The state comes first, so that a connector that is created as stopped never starts (KIP-980).
    const state = before === undefined ? [targetStateRecord(name, initialState ?? "STARTED")] : [];
    await write([...state, connectorRecord(name, submitted.config, submitted.release, secretKeys)]);
    herder.log("info", `${before === undefined ? "created" : "changed"} the connector ${name}`);
  }
  const info = await infoView(herder, connectors.get(name)!);
  if (before !== undefined) return Reply.json(200, info);
  return Reply.json(201, info, { location: `/connectors/${encodeURIComponent(name)}` });
}

function listTasks(call: Call): Promise<unknown> {
  const { name: connector, tasks } = connectorOf(call);
  return Promise.all(
    tasks.map(async (config, task) => ({ id: { connector, task }, config: await configView(call.herder, config) })),
  );
}
