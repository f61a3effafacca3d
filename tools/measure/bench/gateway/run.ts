// npm run bench -- gateway: what a standalone gateway costs, and what it saves a broker. Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { wholeNumber } from "../options";
import { placesFrom, runParts, say } from "../parts";
import { amountsOf } from "../plan";
import { kinds } from "../systems/catalog";
import { Moldau } from "../systems/moldau";
import { untilReady } from "../systems/ready";
import { compared, Trials } from "../trials";
import { base, produce } from "../workloads/produce";
import { ManyClients } from "./many-clients";

const usage = `Measures standalone gateways. Takes about 3 minutes.

  --parts LIST       default: hop,clients
                       hop      produce with 64 KB batches through a gateway, to one process
                       clients  a broker's CPU time for small requests over TLS behind two gateways, to one that serves them itself
  --rounds N         default 5
  --clients N        default 1000
  --rate N           requests per second of all clients together (default 5000)
  --linger-ms N      moldau.gateway.linger.ms, for the part clients
  --warm-up-seconds N
                     the most for each system (default 30)
  --smoke            every part briefly, to test the benchmark itself
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 19092)`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "hop,clients" },
    rounds: { type: "string", default: "5" },
    clients: { type: "string", default: "1000" },
    rate: { type: "string", default: "5000" },
    "linger-ms": { type: "string" },
    "warm-up-seconds": { type: "string", default: "30" },
    smoke: { type: "boolean", default: false },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

/** Between the bootstrap ports of the gateways of `moldau up`. */
const PORTS_PER_GATEWAY = 200;
const amounts = values.smoke ? amountsOf.smoke : amountsOf.table;
const trials = new Trials({ amounts, rounds: values.smoke ? 1 : Number(values.rounds), say });
const warmUpMs = values.smoke ? 0 : 1_000 * Number(values["warm-up-seconds"]);
const placeOf = placesFrom(values.port);

async function hop(): Promise<string[][]> {
  const warm = (kind: "ports" | "one", slot: number) =>
    trials.warm(new Moldau(kind, kind, 1, kinds[kind].args, placeOf(kind, slot)), warmUpMs);
  const benches = [await warm("ports", 0), await warm("one", 1)] as const;
  const [ours, theirs] = await trials.inTurn(benches, produce(base));
  for (const { system } of benches) await system.stop();
  return [
    compared("Produce, 64 KB batches, MB/s, to one process", "mbPerSecond", { ours, theirs }, "≥ 0.7"),
    compared("Produce, CPU µs per batch, to one process", "cpuUsPerRequest", { ours, theirs }),
  ];
}

async function clients(): Promise<string[][]> {
  const plan = {
    clients: wholeNumber("--clients", values.clients, 1),
    requestsPerSecond: wholeNumber("--rate", values.rate, 1),
    durationMs: amounts.latencyMs,
  };
  const load = new ManyClients(plan);
  const warm = async (name: string, slot: number, args: readonly string[], offsets: readonly number[]) => {
    const place = { ...placeOf(name, slot), isEncrypted: true };
    const bench = await trials.start(new Moldau(name, name, 1, args, place));
    const addresses = offsets.map((offset) => `tls://127.0.0.1:${place.port + offset}`);
    await untilReady(Object.assign(bench.system, { addresses }));
    await load.connect(bench, addresses);
    await trials.repeatUntilCompiled(bench, () => load.run(bench), warmUpMs);
    return bench;
  };
  const linger = values["linger-ms"] === undefined ? [] : ["-o", `moldau.gateway.linger.ms=${values["linger-ms"]}`];
  const benches = [
    await warm("gateways", 2, [...kinds.ports.args, "--gateways", "2", ...linger], [0, PORTS_PER_GATEWAY]),
    await warm("self", 3, kinds.self.args, [0]),
  ] as const;
  const [ours, theirs] = await trials.inTurn(benches, load.run);
  load.close();
  for (const { system } of benches) await system.stop();
  const title = `${plan.clients} TLS clients, ${plan.requestsPerSecond} requests per second`;
  return [
    compared(`${title}: the broker's CPU µs per request, to no gateways`, "brokerUs", { ours, theirs }, "≤ 0.5"),
    compared("CPU µs per request of all processes", "allUs", { ours, theirs }),
    compared("Acknowledgement p50, ms", "p50Ms", { ours, theirs }),
  ];
}

runParts({ hop: { measure: hop }, clients: { measure: clients } }, { usage, values, trials });
