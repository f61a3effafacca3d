// npm run bench -- http: the CPU time for reading records through the REST proxy, and for searching them in the console.
// Prints figures, asserts nothing.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { SeededRandom } from "@moldau/base";
import type { Range, SearchProgress } from "@moldau/console-api";
import { cpuFigures, watchCpuUse } from "../figures/cpu-use";
import { endedChildrenSeconds } from "../figures/process";
import { runParts, say } from "../parts";
import { profiling } from "../queues/report";
import { end, run, start } from "../systems/children";
import type { System } from "../systems/system";
import { compared, type Series } from "../trials";
import { eventOf, writeEvents } from "./events";
import { request, type Served, startServed } from "./services";

const usage = `Usage: npm run bench -- http [options]

Measures the CPU time for each record, with the broker's included. It takes about a minute.

  rest     a consumer of the REST proxy, in JSON and Avro, beside an HTTP server that prints records from its memory
  search   the console's search for a text and with a filter, beside kcat with grep

  --parts LIST     default: rest,search
  --scale N        N times the usual 200,000 records
  --keys           give the records plain keys
  --seed N         other data (default 1)
  --rounds N       default 3, after one round to warm up
  --cpu-prof DIR   profile each load in a further round, and print the summary
  --port N         first port (default 19092)

Examples:
  npm run bench -- http --parts search --scale 10
  npm run bench -- http --parts rest --cpu-prof /tmp/profiles`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "rest,search" },
    scale: { type: "string", default: "1" },
    keys: { type: "boolean" },
    seed: { type: "string", default: "1" },
    rounds: { type: "string", default: "3" },
    "cpu-prof": { type: "string" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

const RECORDS = 200_000 * Number(values.scale);
const BARE_RESPONSE_RECORDS = 1_000;
const ABSENT_TEXT = "no-such-order";
/** Neither the text nor a filter matches, so each search reads the whole topic. */
const SEARCHES = [
  { topic: "json", text: ABSENT_TEXT, order: "oldest" },
  { topic: "json", text: ABSENT_TEXT, order: "newest" },
  { topic: "json", filter: "user = 1000001", order: "newest" },
  { topic: "json", filter: "type = purchase and amount > 200", order: "newest" },
  { topic: "json", filter: "amount > 200", order: "newest" },
  { topic: "avro", text: ABSENT_TEXT, order: "newest" },
];

/** Handles all records once, and returns the CPU time for each, in µs. */
type Load = () => Promise<number>;

let started: Promise<Served> | undefined;
let groups = 0;

/** The cluster, with the same events in the topics `json` and `avro`. */
function cluster(): Promise<Served> {
  const prepare = async () => {
    const { port, "cpu-prof": profiles } = values;
    const served = await startServed({ name: "moldau", port, services: ["registry", "rest"], profiles });
    say(`writing ${RECORDS} records twice`);
    const events = { count: RECORDS, seed: Number(values.seed), hasKeys: values.keys };
    await writeEvents(served.system.bootstrap, { topic: "json", ...events });
    await writeEvents(served.system.bootstrap, { topic: "avro", registryUrl: served.urls.registry, ...events });
    return served;
  };
  return (started ??= prepare());
}

async function usPerRecord(system: Pick<System, "processes">, work: () => Promise<unknown>): Promise<number> {
  const used = watchCpuUse(system);
  await work();
  return cpuFigures(used(), RECORDS).cpuUs!;
}

async function inTurn(title: string, loads: { ours: Load; theirs: Load }, goal: string): Promise<string[]> {
  const { system } = await cluster();
  const series = { ours: [] as Series, theirs: [] as Series };
  for (let round = 0; round <= Number(values.rounds); round++) {
    say(`${title}: round ${round} of ${values.rounds}`);
    const [ours, theirs] = [await loads.ours(), await loads.theirs()];
    if (round === 0) continue;
    series.ours.push({ us: ours });
    series.theirs.push({ us: theirs });
  }
  if (values["cpu-prof"] !== undefined) await profiling(values["cpu-prof"], system.processes(), loads.ours);
  return compared(title, "us", series, goal);
}

async function consume(format: string): Promise<number> {
  const { system, urls } = await cluster();
  const group = `${urls.rest}/consumers/group-${++groups}`;
  const instance = `${group}/instances/one`;
  await request("POST", group, { name: "one", format, "auto.offset.reset": "earliest" });
  await request("POST", `${instance}/subscription`, { topics: [format] });
  const us = await usPerRecord(system, async () => {
    for (let count = 0; count < RECORDS;)
      count += (JSON.parse(await request("GET", `${instance}/records?timeout=1000`)) as unknown[]).length;
  });
  await request("DELETE", instance);
  return us;
}

async function rest(): Promise<string[][]> {
  const bare = start(process.execPath, [join(__dirname, "bare-server.cjs")], { stdio: ["ignore", 2, 2, "ipc"] });
  const random = new SeededRandom(Number(values.seed));
  bare.send(
    Array.from({ length: BARE_RESPONSE_RECORDS }, (_, offset) => {
      return { topic: "json", key: null, value: eventOf(random), partition: 0, offset, timestamp: Date.now() };
    }),
  );
  const [port] = (await once(bare, "message")) as [number];
  const theirs = () =>
    usPerRecord({ processes: () => [{ name: "bare", pid: bare.pid! }] }, async () => {
      for (let count = 0; count < RECORDS; count += BARE_RESPONSE_RECORDS)
        await request("GET", `http://127.0.0.1:${port}/`);
    });
  const rows: string[][] = [];
  for (const format of ["json", "avro"]) {
    const title = `REST consume, ${format}: µs for each record beside a bare HTTP server`;
    rows.push(await inTurn(title, { ours: () => consume(format), theirs }, ""));
  }
  await end(bare);
  return rows;
}

async function searchAll({ urls }: Served, criteria: object): Promise<void> {
  for (let rest: Range[] | undefined; rest?.length !== 0;) {
    const lines = await request("POST", `${urls.admin}/console/api/search`, { limit: 50, rest, ...criteria });
    const last = JSON.parse(lines.trim().split("\n").at(-1)!) as SearchProgress | { message: string };
    if ("message" in last) throw new Error(last.message);
    rest = last.rest;
  }
}

async function search(): Promise<string[][]> {
  const served = await cluster();
  const { system } = served;
  const pipe = `kcat -C -q -e -b ${system.bootstrap} -t json | (grep -ic ${ABSENT_TEXT}; true)`;
  const theirs = async () => {
    const before = endedChildrenSeconds(process.pid);
    const brokerUs = await usPerRecord(system, () => run("bash", ["-o", "pipefail", "-c", pipe]));
    return brokerUs + ((endedChildrenSeconds(process.pid) - before) * 1e6) / RECORDS;
  };
  const rows: string[][] = [];
  for (const criteria of SEARCHES) {
    const { topic, text, filter, order } = criteria;
    const title = `Console, ${topic}, ${text ? "a text" : filter}, ${order} first: µs beside kcat with grep`;
    const ours = () => usPerRecord(system, () => searchAll(served, criteria));
    rows.push(await inTurn(title, { ours, theirs }, topic === "json" ? "≤ 1.5" : ""));
  }
  return rows;
}

const whyNoKcat = () => (spawnSync("kcat", ["-V"]).error ? "kcat is not on PATH" : undefined);

runParts(
  { rest: { measure: rest }, search: { measure: search, whyNot: whyNoKcat } },
  { usage, values, trials: { verdicts: [] } },
);
