import { type Trace, tracesOf, workMs } from "@moldau/inspect";
import type { Command } from "commander";
import { collect, examples, type Session, table, wholeNumber } from "@moldau/admin-kit";
import { withTopic } from "../nearest";
import { readSpans } from "../traces/read-spans";
import { traceRecord } from "../traces/trace-record";
import { ms, waterfall } from "../traces/waterfall";

interface Options {
  admin?: string[];
  seconds: number;
  count: number;
  request?: string;
  last?: boolean;
  json?: boolean;
}

const ADMIN = "127.0.0.1:9644";
/** Spans of the record's last answers arrive a moment after it. */
const SETTLE_MS = 300;
const WIDTH = 120;

export function trace(parent: Command, session: Session): void {
  parent
    .command("trace")
    .description("show where requests spend their time, across all processes of a Moldau cluster")
    .argument(
      "[topic]",
      "write one record to this topic, read it back, and trace both requests; default: sample current traffic",
    )
    .option(
      "--admin <host:port>",
      `admin port of a process; repeat it for each gateway; env MOLDAU_ADMIN, else ${ADMIN}`,
      collect,
    )
    .option("--seconds <n>", "how long to sample, at most 25", wholeNumber("--seconds", 1), 3)
    .option("--last", "do not sample: show traces that were recorded earlier, such as slow and failed requests")
    .option("-r, --request <name>", "only requests of this kind: Produce, Fetch, JoinGroup, …")
    .option("-n, --count <n>", "number of traces to show, slowest first", wholeNumber("-n", 1), 1)
    .option("--json", "equivalent to --output json")
    .addHelpText(
      "after",
      examples([
        ["moldau trace", "sample for three seconds and show the slowest request"],
        ["moldau trace orders", "the path of one record through the cluster and back"],
        ["moldau trace -r Produce -n 3 --seconds 10", "the three slowest writes within ten seconds"],
        ["moldau trace --last", "recent slow and failed requests"],
        ["moldau trace --json | jq '.[0].slowest.name'", "for scripts"],
      ]),
    )
    .action((topic: string | undefined, options: Options) => run(session, topic, options));
}

async function run(session: Session, topic: string | undefined, options: Options): Promise<void> {
  const { terminal } = session;
  const admin = options.admin ?? [terminal.env.MOLDAU_ADMIN || ADMIN];
  const traces = topic === undefined ? await sample(session, admin, options) : [await ofRecord(session, admin, topic)];
  const wanted = options.request?.toLowerCase();
  const found = traces
    .filter(({ parts }) => wanted === undefined || parts.some(({ name }) => name.toLowerCase() === `kafka.${wanted}`))
    .sort((a, b) => workMs(b) - workMs(a));
  const drawn = found.slice(0, options.count);
  const view = {
    data: drawn.map((each) => ({ ...each, slowest: { name: each.slowest.name, selfMs: each.slowest.selfMs } })),
    text: async () => {
      if (found.length === 0) return "no requests were traced";
      const width = (terminal.output.stream as { columns?: number } | undefined)?.columns ?? WIDTH;
      const color = terminal.output.isTerminal && !terminal.env.NO_COLOR;
      const pictures = drawn.map((each) => waterfall(each, { width, color }));
      return [...(topic === undefined ? [await summary(found)] : []), ...pictures].join("\n\n");
    },
  };
  if (options.json) await terminal.output.write(`${JSON.stringify(view.data, null, 2)}\n`);
  else await session.print(view);
}

async function sample(session: Session, admin: readonly string[], { seconds, last }: Options): Promise<Trace[]> {
  if (last) return tracesOf(await readSpans(admin, {}));
  await session.note(`sampling for ${seconds} s`);
  return tracesOf(await readSpans(admin, { sampleMs: seconds * 1_000 }, session.terminal.interrupted()));
}

async function ofRecord(session: Session, admin: readonly string[], topic: string): Promise<Trace> {
  // Find out that the port is wrong before writing anything.
  await readSpans(admin, { traceId: "none" });
  await session.withAdmin((client) => withTopic(client, topic, () => client.describeTopics([topic]), "create"));
  const { traceId, spans } = await traceRecord(session, topic);
  await session.terminal.sleep(SETTLE_MS, new AbortController().signal);
  return tracesOf([...spans, ...(await readSpans(admin, { traceId }))])[0]!;
}

/** One line for each kind of request; the time excludes waiting for records that did not exist yet. */
async function summary(traces: readonly Trace[]): Promise<string> {
  const byName = new Map<string, number[]>();
  for (const each of traces) {
    const { name } = each.parts[0]!;
    byName.set(name, [...(byName.get(name) ?? []), workMs(each)]);
  }
  const rows = [...byName].map(([name, times]) => {
    const sorted = times.sort((a, b) => a - b);
    return [name, sorted.length, ms(sorted[Math.floor(sorted.length / 2)]!), ms(sorted.at(-1)!)];
  });
  return table(["REQUEST", "TRACED", "MEDIAN", "SLOWEST"], rows);
}
