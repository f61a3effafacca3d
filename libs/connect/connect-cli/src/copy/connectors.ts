// Completes the plan of a copy for the worker at hand, and creates the connectors that are missing.
import { CliError, type Session } from "@moldau/admin-kit";
import { asCapture, type CaptureFormat, convertersOf, isCapture, isConverterKey } from "@moldau/extensions";
import { rejectedByCapture, replacedByCapture, SOURCE_CONNECTOR_KEY } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { capturesOf, differingKey } from "../capture/actions";
import { note } from "../capture/waiting";
import { optional, problemsOf, validatedValues } from "../requests";
import { problemText } from "../views";
import type { WorkerApi } from "../worker-api";
import type { Config } from "./plan";

type Keys = Readonly<Record<string, string>>;
type Sides<T> = Record<"source" | "sink", T>;

export interface Wishes {
  readonly plan: Sides<Config>;
  /** From `--source-config` and `--sink-config`. */
  readonly given: Sides<Keys>;
  readonly format: CaptureFormat | undefined;
}

function configsOf({ plan, given }: Wishes, as: { isCapture: boolean; format: CaptureFormat }): Sides<Config> {
  const converters = convertersOf(as.format);
  const { "insert.mode": insertMode, "pk.mode": keyMode } = { ...plan.sink, ...given.sink } as Keys;
  const isRepaired = as.isCapture && insertMode === "upsert" && keyMode !== "kafka";
  const origin = isRepaired && { [SOURCE_CONNECTOR_KEY]: given.source.name ?? plan.source.name };
  return {
    source: { ...(as.isCapture ? asCapture(plan.source) : plan.source), ...converters, ...given.source },
    sink: { ...plan.sink, ...origin, ...converters, ...given.sink },
  };
}

/** Keys that a capture cannot have keep their effect, so the source is then an ordinary connector. */
async function mayCapture(session: Session, { plan, given }: Wishes): Promise<boolean> {
  const keys = [
    ...replacedByCapture(given.source),
    ...rejectedByCapture({ ...plan.source, ...given.source }),
    ...expiryKeys(given.source),
  ];
  if (keys.length > 0 && !keys.includes("capture"))
    await note(session, `warning: with ${keys.join(" and ")}, the source is not a capture, and its topics expire`);
  return keys.length === 0;
}

/** The keys that ask for the deletion of old records, which a capture's topics keep. */
function expiryKeys(given: Keys): string[] {
  return Object.keys(given).filter((key) => {
    const [, group, setting] = /^(topic\.creation\.[^.]+)\.(cleanup\.policy|retention\.(ms|bytes))$/.exec(key) ?? [];
    const isCompacted = given[`${group}.cleanup.policy`]?.trim() === "compact";
    return setting !== undefined && !isCompacted && given[key]!.trim() !== "-1";
  });
}

/** The keys of a converter that the user gives are meant for JSON, unless they replace it. */
function chosenFormat({ plan, given, format }: Wishes): CaptureFormat | undefined {
  const namesConverter = Object.keys({ ...given.source, ...given.sink }).some(isConverterKey);
  // The tables share a topic, which the registry would give one subject.
  return format ?? (namesConverter || "transforms" in plan.source ? "json" : undefined);
}

/** For files, which must not depend on a worker. */
export async function printedConfigs(session: Session, wishes: Wishes): Promise<Sides<Config>> {
  return configsOf(wishes, { isCapture: await mayCapture(session, wishes), format: wishes.format ?? "json" });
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
  const storedOf = (side: "source" | "sink") =>
    optional(api.call<Config>("GET", `${connectorPath(wishes.given[side].name ?? wishes.plan[side].name)}/config`));
  const stored = { source: await storedOf("source"), sink: await storedOf("sink") };
  const capturing = stored.source
    ? isCapture(stored.source)
    : (await capturesOf(api)) !== undefined && (await mayCapture(session, wishes));
  const existing = stored.source ?? stored.sink;
  const chosen = chosenFormat(wishes);
  // Programs read the topics of a copy, so JSON stays the default, as in release 0.5.
  const configs = configsOf(wishes, {
    isCapture: capturing,
    format: chosen ?? formatOf(existing?.["value.converter"]),
  });
  if (capturing && !chosen && !existing && (await prefersAvro(api, wishes)))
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
  if (!stored.sink) await createConnector(session, api, configs.sink, { startsOver: capturing });
  return configs;
}

/** A connector of an earlier release lacks some keys of the plan. */
function checkSame(stored: Config, config: Config, given: Keys): void {
  const selection = ["table.include.list", "schema.include.list"];
  const keys = [...Object.keys({ ...stored, ...given }), ...selection];
  const other = differingKey(stored, Object.fromEntries(keys.map((key) => [key, config[key]])));
  if (other)
    throw new CliError(
      `the connector ${config.name} exists with another ${other}; pass --name for a second copy, or change it with --print and moldau apply`,
    );
}

/** A deleted sink has left its offsets, but its target may be empty now. A capture's topics have all rows, so it reads them again. */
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
  await note(session, `Created connector ${config.name}`);
}
