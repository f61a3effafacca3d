// npm run bench -- sweep: the CPU time of each command and HTTP route, on a usual cluster and on one of ten times the size.
// Prints figures, and exits with status 2 if a step fails.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { watchCpuUse } from "../figures/cpu-use";
import { endedChildrenSeconds } from "../figures/process";
import { request, type Served, startServed } from "../http/services";
import { oneOf } from "../options";
import { dir, runParts, say } from "../parts";
import { profiling } from "../queues/report";
import { said } from "../runner";
import { run, treeOf } from "../systems/children";
import { moldauProgram } from "../systems/moldau";
import { commandSteps } from "./command-steps";
import { type Amounts, amountsAt, fillCluster } from "./fill-cluster";
import { commandOf, offeredCommands, offeredRoutes, routeOf } from "./offered";
import { services } from "./route-steps";

const PARTS = ["commands", ...Object.keys(services)];

const usage = `Usage: npm run bench -- sweep [options]

Runs each command and sends each HTTP request once, on a cluster of a usual size and on one of ten times that size. The table has the
CPU time of the command and the servers in ms: "Moldau" at the large size, and "Reference" at the usual one. The costliest step is first.
The commands and routes without a step are listed after it. It takes about three minutes.

  --parts LIST     default: ${PARTS.join(",")}
  --only REGEX     only the steps that match, e.g. 'group list|/topics'; a step may need the ones before it
  --scale N        the large size (default 10)
  --cpu-prof DIR   profile the server during each step at the large size, and print the summary
  --port N         first port (default 19092)

Examples:
  npm run bench -- sweep --parts console,rest
  npm run bench -- sweep --only 'cluster health' --scale 30`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: PARTS.join() },
    only: { type: "string", default: "" },
    scale: { type: "string", default: "10" },
    "cpu-prof": { type: "string" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

const ROUTES_FILE = join(dir, "routes.jsonl");
const AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
/** These prefixes of the registry lead to the handlers of its other routes. */
const SAME_HANDLERS = /^\w+ \/(contexts\/:context|topics\/:topic)\//;
const COMMAND_MS = 30_000;
const notes: string[] = [];

interface Step {
  readonly title: string;
  /** The command or route. */
  readonly name: string | undefined;
  run(): Promise<unknown>;
}

interface Cluster extends Served {
  readonly amounts: Amounts;
  readonly files: string;
}

function commandsOn({ system, urls, amounts, files }: Cluster): { offered: string[]; steps: Step[] } {
  const offered = offeredCommands();
  const env = {
    PATH: process.env.PATH,
    HOME: files,
    B: system.bootstrap,
    DATA: system.dir,
    RECORDS: String(amounts.records),
    REGISTRY: `schema.registry.url=${urls.registry}`,
    MOLDAU_BOOTSTRAP: system.bootstrap,
    MOLDAU_ADMIN: new URL(urls.admin).host,
    MOLDAU_SCHEMA_REGISTRY: urls.registry,
    MOLDAU_CONNECT: urls.connect,
    MOLDAU_SQL_SERVER: urls.sql,
    // An installed package has a compile cache too.
    NODE_COMPILE_CACHE: join(dir, "compile-cache"),
  };
  const steps = commandSteps.map((line) => ({
    title: `moldau ${line}`,
    name: commandOf(line, offered),
    run: () =>
      run("bash", ["-c", `"$0" "$1" ${line}`, process.execPath, moldauProgram], {
        cwd: files,
        env,
        timeoutMs: COMMAND_MS,
      }),
  }));
  return { offered, steps };
}

async function requestsOn({ urls, amounts }: Cluster, part: string): Promise<{ offered: string[]; steps: Step[] }> {
  const { url, telling, steps } = services[part]!;
  const { data } = JSON.parse(await request("GET", `${urls.rest}/v3/clusters`)) as { data: { cluster_id: string }[] };
  const clusterId = data[0]!.cluster_id;
  // The console is loaded at its first request.
  await request("GET", `${urls.admin}/console/api/session`);
  const offered = telling
    ? offeredRoutes(ROUTES_FILE, telling).filter((route) => part !== "registry" || !SAME_HANDLERS.test(route))
    : (await (await fetch(`${urls.admin}/none`)).text()).match(/\/\w+/g)!.map((path) => `GET ${path}`);
  return {
    offered,
    steps: steps({ amounts, clusterId }).map((step) => {
      const [line, body, type] = typeof step === "string" ? [step] : step;
      const [method, path] = line.split(" ");
      const statement = path === "/ksql" ? ` ${(body as { ksql: string }).ksql}` : "";
      return {
        title: `${part} ${line.replace(clusterId, "ID").replace(/after=\d+/, "after=N")}${statement}`,
        name: routeOf(line, offered),
        run: () => request(method!, urls[url] + path, body, type),
      };
    }),
  };
}

/** The CPU time of the servers and of a command, in ms. */
async function timed({ system }: Cluster, step: Step): Promise<{ totalMs: number; serverMs: number }> {
  const processes = treeOf(system.processes()[0]!.pid).map((pid) => ({ name: "server", pid }));
  const [used, commandSeconds] = [watchCpuUse({ processes: () => processes }), endedChildrenSeconds(process.pid)];
  await step.run();
  const serverMs = 1000 * used().reduce((sum, { seconds }) => sum + seconds, 0);
  return { totalMs: serverMs + 1000 * (endedChildrenSeconds(process.pid) - commandSeconds), serverMs };
}

async function sweepAt(scale: number, { isLarge }: { isLarge: boolean }) {
  const profiles = isLarge ? values["cpu-prof"] : undefined;
  const served = await startServed({
    name: isLarge ? "large" : "usual",
    port: values.port,
    services: ["registry", "rest", "sql", "connect"],
    args: ["-o", AUTHORIZER, "-o", "super.users=User:ANONYMOUS", "-o", "moldau.console.writes=true"],
    profiles,
  });
  const cluster = { ...served, amounts: amountsAt(scale), files: `${served.system.dir}-files` };
  mkdirSync(cluster.files);
  say(`filling the cluster: ${JSON.stringify(cluster.amounts)}`);
  await fillCluster(served, cluster.amounts, cluster.files);
  const times = new Map<string, Awaited<ReturnType<typeof timed>>>();
  for (const part of values.parts.split(",").map((name) => oneOf("--parts", PARTS, name))) {
    const { offered, steps } = part === "commands" ? commandsOn(cluster) : await requestsOn(cluster, part);
    for (const step of steps.filter(({ title }) => new RegExp(values.only).test(title))) {
      try {
        times.set(step.title, await profiling(profiles, served.system.processes(), () => timed(cluster, step)));
        say(`${times.get(step.title)!.totalMs.toFixed(0).padStart(5)} ms  ${step.title}`);
      } catch (error) {
        console.log(`FAILED ${step.title} at scale ${scale}: ${said(error)}`);
        process.exitCode = 2;
      }
    }
    const others = offered.filter((name) => !steps.some((step) => step.name === name));
    const share = `${others.length} of ${offered.length}`;
    if (isLarge && values.only === "" && others.length > 0)
      notes.push(`Not timed, ${part}, ${share}: ${others.join(", ")}`);
  }
  await served.system.stop();
  return times;
}

async function measure(): Promise<string[][]> {
  Object.assign(process.env, { ROUTES_FILE, NODE_OPTIONS: `--require ${join(__dirname, "list-routes.cjs")}` });
  const usual = await sweepAt(1, { isLarge: false });
  const large = await sweepAt(Number(values.scale), { isLarge: true });
  return [...large]
    .sort(([, a], [, b]) => b.totalMs - a.totalMs)
    .map(([title, { totalMs, serverMs }]) => {
      const usualMs = usual.get(title)?.totalMs ?? NaN;
      const inServers = totalMs > serverMs ? ` (servers: ${serverMs.toFixed(0)})` : "";
      return [title + inServers, totalMs.toFixed(0), usualMs.toFixed(0), (totalMs / usualMs).toFixed(1), "1", ""];
    });
}

runParts({ sweep: { measure } }, { usage, values: { ...values, parts: "sweep" }, trials: { verdicts: [] }, notes });
