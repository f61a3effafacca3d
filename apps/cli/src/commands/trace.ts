// `moldau trace` shows where requests and records spend their time. Each process keeps its recent spans, which this command
// reads from the admin ports and the HTTP services, joins into traces, and draws. By default, it first has the processes sample
// their requests for a few seconds. A probe is a request or record that the command sends itself.
import { GENERATED_NODE_IDS, withNodeNames } from "@moldau/base";
import {
  type GatewayAge,
  labelOf,
  missingGatewaysOf,
  passesThrough,
  slowGroupsOf,
  type Span,
  type Trace,
  type TraceFilter,
  tracesOf,
  workMs,
} from "@moldau/inspect";
import type { Command } from "commander";
import { collect, examples, parseDuration, type Session, table, usageError, wholeNumber } from "@moldau/admin-kit";
import { adminPortsOf } from "../admin-port";
import { withTopic } from "../nearest";
import { type Probe, traceEndOffsets, traceRecord } from "../traces/probes";
import { readServiceSpans } from "../traces/read-service-spans";
import { DEFAULT_ADMIN_PORT, type SpanQuery, spanReader } from "../traces/read-spans";
import { slowReport } from "../traces/slow-report";
import { type Drawing, ms, waterfall } from "../traces/waterfall";

interface Options extends TraceFilter {
  service?: string[];
  id?: string;
  write?: boolean;
  admin?: string[];
  seconds: number;
  count: number;
  request?: string;
  last?: boolean;
  slow?: boolean;
  since?: number;
  json?: boolean;
}

type ReadSpans = (query: SpanQuery) => Promise<Span[]>;

/** The spans of a probe's last responses arrive a moment after it. */
const SETTLE_MS = 300;
const WIDTH = 120;
/** Gateways keep their slow and failed requests for this long. */
const SLOW_PERIOD_MS = 600_000;

export function trace(parent: Command, session: Session): void {
  parent
    .command("trace")
    .description("show where requests and records spend their time, across all processes of a Moldau cluster")
    .argument("[topic]", "only traces that pass through this topic")
    .option(
      "--admin <host:port>",
      `admin port of a process; repeat it for each gateway; env MOLDAU_ADMIN, else the profile's, else ${DEFAULT_ADMIN_PORT}`,
      collect,
    )
    .option("--service <url>", "an HTTP service in its own process, besides those in the profile; repeatable", collect)
    .option("--query <id>", "only traces that pass through this SQL query")
    .option("--connector <name>", "only traces that pass through this connector")
    .option("--id <trace>", "show one recorded trace, by its id or a traceparent")
    .option("--write", "write a test record to the topic and trace it; the topic's consumers receive that record")
    .option("--seconds <n>", "how long to sample, at most 25", wholeNumber("--seconds", 1), 3)
    .option("--slow", "group the recent slow and failed requests by cause, with one trace for each cause")
    .option("--since <duration>", "with --slow: only requests of this period (default and maximum: 10m)", (text) =>
      parseDuration("--since", text),
    )
    .option("--last", "do not sample: show traces that were recorded earlier")
    .option("-r, --request <name>", "only requests of this kind: Produce, Fetch, JoinGroup, …")
    .option("-n, --count <n>", "number of traces to show, slowest first", wholeNumber("-n", 1), 1)
    .option("--json", "equivalent to --output json")
    .addHelpText(
      "after",
      examples([
        ["moldau trace --slow", "why recent requests were slow or failed"],
        ["moldau trace", "sample for three seconds and show the slowest request"],
        ["moldau trace orders", "the slowest current trace through a topic"],
        ["moldau trace --connector billing --last", "an earlier record on its way to a sink"],
        ["moldau trace probe --write", "the path of a test record through the cluster and back"],
        ["moldau trace -r Produce -n 3 --seconds 10", "the three slowest writes within ten seconds"],
        ["moldau trace --json | jq '.[0].slowest.name'", "for scripts"],
      ]),
    )
    .action((topic: string | undefined, options: Options) => run(session, topic, options));
}

async function run(session: Session, topic: string | undefined, options: Options): Promise<void> {
  const { terminal } = session;
  const given = options.admin ?? (terminal.env.MOLDAU_ADMIN ? [terminal.env.MOLDAU_ADMIN] : undefined);
  const showsEarlierTraces = options.last || options.slow || options.id !== undefined;
  if (options.write && (topic === undefined || showsEarlierTraces))
    throw usageError("--write needs a topic, and excludes --last, --slow and --id");
  if (options.slow && options.id !== undefined) throw usageError("--slow excludes --id");
  if (options.since !== undefined && (!options.slow || options.since > SLOW_PERIOD_MS))
    throw usageError("--since needs --slow, and is at most 10m, since gateways keep no older requests");
  // The period ends now, however long a frozen node delays the spans. Without --since the gateways' own limit applies, which does
  // not depend on this machine's clock.
  const sinceMs = options.since === undefined ? 0 : terminal.wallMs() - options.since;
  const services = { urls: options.service ?? [], problems: new Set<string>() };
  const { properties } = await session.target();
  const readSpans = spanReader(adminPortsOf(properties, terminal.env), given);
  const hasUser = /SASL|SSL/i.test(properties.get("security.protocol") ?? "");
  let youngest: GatewayAge | undefined;
  const read: ReadSpans = async (query) => {
    const signal = query.sampleMs ? terminal.interrupted() : undefined;
    const ofServices = options.slow ? [] : readServiceSpans(session, services, query);
    const [all, served] = await Promise.all([readSpans(query, signal), ofServices]);
    const { spans, warning, ...history } = missingGatewaysOf(all);
    youngest = history.youngest;
    if (warning !== undefined) services.problems.add(warning);
    // Every process of this release adds its list of gateways.
    if (query.listsGateways && spans.length === all.length)
      services.problems.add("no request can be listed, because the admin port belongs to an older release");
    if (!hasUser) return [...spans, ...served];
    // The admin port does not authenticate users, so the spans are filtered here by the user's tenant and permissions.
    const { spansOfTenant, visibleSpans } = await import("@moldau/services-kit");
    return session.withAdmin(async (client) => {
      const tenant = await client.ownTenant();
      return visibleSpans([...(tenant ? spansOfTenant(spans, tenant) : spans), ...served], client);
    });
  };
  if (topic !== undefined && !options.last && !options.slow)
    await session.withAdmin((client) => withTopic(client, topic, () => client.describeTopics([topic]), "create"));
  const traces = options.write
    ? [await traceOfTestRecord(session, read, topic!)]
    : await sample(session, read, options);
  const wanted = options.request?.toLowerCase();
  const found = traces
    .filter(({ parts }) => wanted === undefined || parts.some(({ name }) => name.toLowerCase() === `kafka.${wanted}`))
    .filter((each) => passesThrough(each, { ...options, topic }))
    .sort((a, b) => workMs(b) - workMs(a));
  const isNarrowed = [options.last, options.slow, options.id, options.request, options.query, options.connector].some(
    Boolean,
  );
  if (found.length === 0 && topic !== undefined && !isNarrowed) {
    await session.note(`${topic} had no requests, so a request for its end offsets is traced; --write traces a record`);
    found.push(await traceOfProbe(session, read, await traceEndOffsets(session, topic)));
  }
  for (const problem of services.problems) await terminal.notes.write(`warning: ${problem}\n`);
  if (options.slow) return showSlow(session, found, options, { sinceMs, youngest });
  const drawn = found.slice(0, options.count);
  await print(session, options, drawn.map(dataOf), async () => {
    if (found.length === 0) return nothingFound({ ...options, topic });
    const drawing = await drawingOf(session, drawn);
    const pictures = drawn.map((each) => waterfall(each, drawing));
    return [...(options.write || options.id ? [] : [await summary(found)]), ...pictures].join("\n\n");
  });
}

async function showSlow(
  session: Session,
  traces: readonly Trace[],
  options: Options,
  { sinceMs, youngest }: { sinceMs: number; youngest: GatewayAge | undefined },
): Promise<void> {
  const { since: periodMs = SLOW_PERIOD_MS } = options;
  const byId = new Map(traces.map((each) => [each.traceId, each]));
  const causes = slowGroupsOf(traces, sinceMs).map((group) => ({ ...group, trace: byId.get(group.traceId)! }));
  const data = causes.map((group) => ({ ...group, trace: dataOf(group.trace) }));
  const drawn = causes.map(({ trace: each }) => each);
  await print(session, options, data, async () =>
    slowReport(causes, { periodMs, youngest }, await drawingOf(session, drawn)),
  );
}

function dataOf(each: Trace) {
  return { ...each, slowest: { name: each.slowest.name, selfMs: each.slowest.selfMs } };
}

async function print(session: Session, { json }: Options, data: unknown[], text: () => Promise<string>): Promise<void> {
  const { output } = session.terminal;
  if (json) await output.write(`${JSON.stringify(data, null, 2)}\n`);
  else if (data.length === 0 || session.settings().output !== "table") await session.print({ data, text });
  // The drawing is written as bytes, so that its color codes are not escaped. It has already escaped the names.
  else await output.write(Buffer.from(`${await text()}\n`));
}

async function drawingOf(session: Session, traces: readonly Trace[]): Promise<Drawing> {
  const { output, env } = session.terminal;
  const width = (output.stream as { columns?: number } | undefined)?.columns ?? WIDTH;
  // Node names are shown only on a terminal, because scripts read the ids from a pipe.
  const nodes = output.isTerminal ? await namedNodes(session, traces) : [];
  return { width, color: output.isTerminal && !env.NO_COLOR, named: (text) => withNodeNames(text, nodes) };
}

/** Spans come from admin ports, so a trace is still drawn, with ids, if the bootstrap servers cannot be reached. */
async function namedNodes(session: Session, traces: readonly Trace[]) {
  if (!traces.some(({ parts }) => parts.some(({ node }) => node >= GENERATED_NODE_IDS.min))) return [];
  return session.withAdmin(async (admin) => (await admin.describeNodes()).nodes).catch(() => []);
}

function nothingFound({ id, last, topic, query, connector }: Options): string {
  if (id !== undefined) return "this trace is gone or was not recorded: each process keeps only its last 4,096 spans";
  if (last || (topic ?? query ?? connector) === undefined) return "no requests were traced";
  const probe = topic === undefined ? "" : `, and --write sends a test record to ${topic} and its consumers`;
  return `no requests were traced; --last shows earlier traces${probe}`;
}

async function sample(session: Session, read: ReadSpans, { seconds, last, slow, id }: Options): Promise<Trace[]> {
  if (id !== undefined) {
    const traceId = /\b[0-9a-f]{32}\b/.exec(id.toLowerCase())?.[0];
    if (traceId === undefined) throw usageError("--id must be 32 hexadecimal digits, or a traceparent");
    return tracesOf(await read({ traceId }));
  }
  if (last || slow) return tracesOf(await read({ listsGateways: slow === true }));
  await session.note(`sampling for ${seconds} s`);
  const sampled = await read({ sampleMs: seconds * 1_000 });
  // A record's trace may have begun before the sample.
  const ids = new Set(sampled.map(({ traceId }) => traceId));
  return tracesOf([...sampled, ...(await read({})).filter(({ traceId }) => ids.has(traceId))]);
}

async function traceOfTestRecord(session: Session, read: ReadSpans, topic: string): Promise<Trace> {
  // Find out that the port is wrong before writing anything.
  await read({ traceId: "none" });
  return traceOfProbe(session, read, await traceRecord(session, topic));
}

async function traceOfProbe(session: Session, read: ReadSpans, { traceId, spans }: Probe): Promise<Trace> {
  await session.terminal.sleep(SETTLE_MS, new AbortController().signal);
  return tracesOf([...spans, ...(await read({ traceId }))])[0]!;
}

/** One line for each kind of request; the time excludes waiting for records that did not exist yet. */
async function summary(traces: readonly Trace[]): Promise<string> {
  const byName = new Map<string, number[]>();
  for (const each of traces) {
    const name = labelOf(each.parts[0]!);
    byName.set(name, [...(byName.get(name) ?? []), workMs(each)]);
  }
  const rows = [...byName].map(([name, times]) => {
    const sorted = times.sort((a, b) => a - b);
    return [name, sorted.length, ms(sorted[Math.floor(sorted.length / 2)]!), ms(sorted.at(-1)!)];
  });
  return table(["REQUEST", "TRACED", "MEDIAN", "SLOWEST"], rows);
}
