// Creates or prints the source and the sink of `moldau connect copy`. Connectors that already exist decide the format, and
// whether the source is a capture (a connector that compacts its topics and keeps them equal to their tables). `Wishes` holds
// the planned connectors and the user's options.
import { join } from "node:path";
import { CliError, type Session } from "@moldau/admin-kit";
import { asCapture, type CaptureFormat, formerDefaultsOf, isCapture, isConverterKey } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { capturesOf, differingKey } from "../capture/actions";
import { note } from "../capture/waiting";
import { parseConnectorFile } from "../connector-file";
import { optional, problemsOf, validatedValues } from "../requests";
import { problemText, type Status } from "../views";
import { WorkerApi } from "../worker-api";
import {
  configsOf,
  keysAgainstCapture,
  keysWithOtherEvents,
  nameOf,
  type Sides,
  wantsCapture,
  type Wishes,
} from "./configs";
import type { Config } from "./plan";

type Keys = Readonly<Record<string, string>>;
type Stored = Sides<Config | undefined>;

/** Printing needs no worker, so it does not wait long for one. */
const PRINT_STALL_MS = 10_000;
const RESUME_POLL_MS = 200;
const RESUME_POLLS = 150;

async function storedIn(api: WorkerApi, wishes: Wishes): Promise<Stored> {
  const read = (name: string) => optional(api.call<Config>("GET", `${connectorPath(name)}/config`));
  return { source: await read(nameOf(wishes, "source")), sink: await read(nameOf(wishes, "sink")) };
}

/** The connectors that an earlier run has printed. A file that cannot be read is replaced. */
async function printedIn({ terminal }: Session, wishes: Wishes, folder: string | undefined): Promise<Stored> {
  if (folder === undefined) return { source: undefined, sink: undefined };
  const read = async (name: string): Promise<Config | undefined> => {
    const path = join(folder, `${name}.yaml`);
    const file = terminal.readFile(path).then((text) => parseConnectorFile(path, text));
    return (await file.catch(() => undefined))?.config as Config | undefined;
  };
  return { source: await read(nameOf(wishes, "source")), sink: await read(nameOf(wishes, "sink")) };
}

async function warnOfConflicts(session: Session, wishes: Wishes, isSourceCapture: boolean): Promise<void> {
  const keys = (isSourceCapture ? keysAgainstCapture(wishes) : keysWithOtherEvents(wishes)).join(" and ");
  if (keys === "") return;
  if (isSourceCapture)
    await note(
      session,
      `warning: the source is a capture, which overrides ${keys}; to end that, change it with --print, --source-config capture=false and moldau apply`,
    );
  else if (!wishes.given.source.capture)
    await note(
      session,
      `warning: with ${keys}, the source is not a capture, so it does not compact and repair its topics`,
    );
}

/**
 * Returns the format that the options determine, if any. Converter keys that the user gives assume JSON, unless they replace
 * the converter.
 */
function chosenFormat({ plan, given, format }: Wishes): CaptureFormat | undefined {
  const namesConverter = Object.keys({ ...given.source, ...given.sink }).some(isConverterKey);
  // A planned transform routes all tables to one topic. The registry would give them one subject, so Avro cannot be used.
  return format ?? (namesConverter || "transforms" in plan.source ? "json" : undefined);
}

/** The files keep the form of the copy that the worker has or, if no worker responds, of the files that they replace. */
export async function printedConfigs(
  session: Session,
  wishes: Wishes,
  { url, folder }: Record<"url" | "folder", string | undefined>,
): Promise<Sides<Config>> {
  const stored = await WorkerApi.of(session, url)
    .then((api) => storedIn(api.withTimeout(PRINT_STALL_MS), wishes))
    .catch(() => printedIn(session, wishes, folder));
  const isSourceCapture = wantsCapture(wishes, stored.source);
  await warnOfConflicts(session, wishes, isSourceCapture);
  return configsOf(wishes, { isCapture: isSourceCapture, format: wishes.format ?? "json", stored });
}

const formatOf = (converter: string | null | undefined): CaptureFormat =>
  /avro/i.test(converter ?? "") ? "avro" : "json";

/** The worker proposes Avro for a capture if it has a registry, and no topic has JSON already. */
async function prefersAvro(api: WorkerApi, { plan, given }: Wishes): Promise<boolean> {
  const values = await validatedValues(api, { ...asCapture(plan.source), ...given.source });
  return formatOf(values.find(({ name }) => name === "value.converter")?.value) === "avro";
}

/** Nothing is created unless both databases pass their checks. A copy that exists stays as it is. */
export async function ensureConnectors(session: Session, api: WorkerApi, wishes: Wishes): Promise<Sides<Config>> {
  const stored = await storedIn(api, wishes);
  const isSourceCapture = stored.source
    ? isCapture(stored.source)
    : wantsCapture(wishes, undefined) && (await capturesOf(api)) !== undefined;
  if (isSourceCapture || !stored.source) await warnOfConflicts(session, wishes, isSourceCapture);
  const existing = stored.source ?? stored.sink;
  const chosen = chosenFormat(wishes);
  // Programs read the topics of a copy, and JSON needs no registry, so it is the default.
  const configs = configsOf(wishes, {
    isCapture: isSourceCapture,
    format: chosen ?? formatOf(existing?.["value.converter"]),
    stored,
  });
  if (isSourceCapture && !chosen && !existing && (await prefersAvro(api, wishes)))
    await note(session, "The topics will be in JSON. For a new copy, --format avro is smaller and faster.");

  const problems: string[] = [];
  for (const [side, title] of [
    ["source", "source"],
    ["sink", "target"],
  ] as const) {
    const [config, old] = [configs[side], stored[side]];
    if (old) {
      checkSame(old, config, wishes.given[side]);
      continue;
    }
    await note(session, `Checking the ${title}`);
    const { errors, warnings } = await problemsOf(api, config);
    // The source has yet to create the topics.
    for (const { message } of warnings.filter((each) => !each.message.includes("topics.regex")))
      await note(session, `warning: ${message}`);
    if (errors.length > 0) problems.push(`the ${title} cannot be used: ${errors.map(problemText).join(" ")}`);
  }
  if (problems.length > 0) throw new CliError(problems.join(" Also, "));
  if (!stored.source) await createConnector(session, api, configs.source, { startsOver: false });
  if (!stored.sink) await createConnector(session, api, configs.sink, { startsOver: isSourceCapture });
  return configs;
}

/**
 * Throws if the stored connector differs. Planned keys that it lacks are mostly ignored, because a copy that exists keeps its
 * form.
 */
function checkSame(stored: Config, config: Config, given: Keys): void {
  // The worker has added the former defaults, and `exact.schema.enabled=true` is the default.
  const implied: Keys = { ...formerDefaultsOf(stored), "exact.schema.enabled": "true" };
  const ownKeys = Object.keys(stored).filter((key) => key in config || stored[key] !== implied[key]);
  const keys = [...ownKeys, ...Object.keys(given), "table.include.list", "schema.include.list"];
  const other = differingKey(stored, Object.fromEntries(keys.map((key) => [key, config[key]])));
  if (other)
    throw new CliError(
      `the connector ${config.name} exists with another ${other}; pass --name for a second copy, or change it with --print and moldau apply`,
    );
}

/**
 * Creates a connector. With `startsOver`, it first deletes the offsets that a deleted sink has left, because the target may
 * be empty now. The sink then reads all rows from the capture's topics again.
 */
async function createConnector(
  session: Session,
  api: WorkerApi,
  config: Config,
  { startsOver }: { startsOver: boolean },
) {
  const path = connectorPath(config.name);
  await api.call("POST", "/connectors", {
    name: config.name,
    config,
    initial_state: startsOver ? "STOPPED" : undefined,
  });
  if (startsOver) await api.call("DELETE", `${path}/offsets`).finally(() => api.call("PUT", `${path}/resume`));
  // On a busy worker, the status shows the resumption later, and the command would report a stopped connector.
  for (let polls = 0; startsOver && polls < RESUME_POLLS && (await isStopped(api, path)); polls++)
    await session.terminal.sleep(RESUME_POLL_MS, new AbortController().signal);
  await note(session, `Created connector ${config.name}`);
}

async function isStopped(api: WorkerApi, path: string): Promise<boolean> {
  return (await optional(api.call<Status>("GET", `${path}/status`)))?.connector.state === "STOPPED";
}
