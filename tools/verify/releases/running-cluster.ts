// What a running cluster of a tree serves over HTTP: its routes, and the names and labels of its metrics.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { bundleOf, Program, startLocalCluster, until } from "../../support/cluster";
import { root, type Tree } from "./releases";

const COMMAND_MS = 120_000;
const LAG = "kafka_consumergroup_lag";
const adminPaths = ["/livez", "/readyz", "/metrics", "/traces"];

export interface Served {
  /** `GET /subjects/:/versions`; the names of parameters are omitted. */
  readonly routes: readonly string[];
  /** `counter NAME` for each metric, and `NAME{LABEL}` for each label that has a sample. */
  readonly metrics: readonly string[];
}

export async function observeCluster(tree: Tree): Promise<Served> {
  const program = bundleOf("standalone", tree.directory);
  const services = tree.packages.has("@moldau/rest-proxy") ? ["--registry-port", "0", "--rest-port", "0"] : [];
  const cluster = await startLocalCluster({
    args: ["--brokers", "2", ...services],
    config: { "offsets.topic.num.partitions": 1, "group.initial.rebalance.delay.ms": 0 },
    launch: (args) => Program.node(["--require", join(__dirname, "record-routes.cjs"), program, ...args], { env: {} }),
  });
  const admin = cluster.adminUrl;
  const routes: string[] = [];
  let metrics: string[] = [];
  try {
    useCluster(cluster.bootstrap.join());
    // Services register their routes on the first request.
    if (services.length > 0) {
      const session = await get(`${admin}/console/api/session`);
      if (session.status !== 200) throw new Error(`the console of ${program} does not load: ${session.text}`);
      const [registry, rest] = await Promise.all(["registry", "rest"].map(cluster.serviceUrl));
      for (const url of [`${registry}/subjects`, `${rest}/topics`]) {
        for (let attempt = 0; attempt < 600 && (await get(url)).status !== 200; attempt++) await delay(100);
      }
    }
    for (const path of adminPaths)
      if ((await get(admin + path)).status === 200) routes.push(`GET ${path} (admin port)`);
    // A coordinator measures lag only every ten seconds.
    const hasLag = async () => {
      metrics = metricsIn((await get(`${admin}/metrics`)).text);
      return !metrics.includes(`gauge ${LAG}`) || metrics.some((each) => each.startsWith(`${LAG}{`));
    };
    await until(`${LAG} has a sample`, hasLag, { timeoutMs: COMMAND_MS });
  } finally {
    await cluster.stop();
  }
  for (const [, route] of cluster.program.output.matchAll(/^route (.*)$/gm))
    routes.push(route!.replace(/(?<=\/):\w+/g, ":"));
  return { routes, metrics };
}

/** Many metrics exist only after a topic, a record and a group do. */
function useCluster(bootstrap: string): void {
  const moldau = (command: string, input = "") => {
    const args = [join(root, "apps/cli/dist/cli.cjs"), ...command.split(" "), "--bootstrap", bootstrap];
    execFileSync(process.execPath, args, { input, stdio: "pipe", env: {}, timeout: COMMAND_MS });
  };
  moldau("topic create orders --partitions 2 --replication-factor 2");
  moldau("produce orders", "tea\n");
  moldau("consume orders --group billing --offset beginning --count 1");
}

async function get(url: string): Promise<{ status: number; text: string }> {
  const response = await fetch(url, { redirect: "manual" });
  return { status: response.status, text: await response.text() };
}

function metricsIn(text: string): string[] {
  const kinds = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name, kind]) => `${kind} ${name}`);
  const labels = [...text.matchAll(/^(\w+)\{(.*)\} /gm)].flatMap(([, name, pairs]) =>
    [...pairs!.matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g)].map(([, label]) => `${name}{${label}}`),
  );
  // Whether the garbage collector has run before the scrape, or a file operation is in progress, is a matter of chance.
  return [...kinds, ...labels.filter((label) => !/^nodejs_(gc_|active_requests)/.test(label))];
}
