// npm run verify -- simulate-scale: counts the work of a large cluster in virtual time. Prints figures, and fails if a write does.
import { parseArgs } from "node:util";
import { countWork } from "@moldau/simulation";

const usage = `Counts the calls, fetched partitions, metadata records and disk operations of a simulated cluster.

  --brokers N    3 to 100 (default 100)
  --gateways N   0 to 50 (default 20)
  --sizes LIST   numbers of partitions with three replicas, in multiples of 50 (default 1000,10000)
  --fetch        turns replication streams off`;

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      brokers: { type: "string", default: "100" },
      gateways: { type: "string", default: "20" },
      sizes: { type: "string", default: "1000,10000" },
      fetch: { type: "boolean", default: false },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return console.log(usage);
  const [brokers, gateways, sizes] = [
    Number(values.brokers),
    Number(values.gateways),
    values.sizes.split(",").map(Number),
  ];
  const hasNodes = brokers >= 3 && brokers <= 100 && gateways >= 0 && gateways <= 50;
  if (!hasNodes || !sizes.every((size) => size > 0 && size % 50 === 0))
    throw new Error(`An option is out of range.\n${usage}`);
  const config = { "moldau.replication.stream.enable": String(!values.fetch) };
  for (const partitions of sizes) {
    console.log(`${brokers} brokers, ${gateways} gateways, ${partitions} partitions`);
    console.table(await countWork({ brokers, gateways, partitions, config, idleMs: 10_000 }));
  }
}

main().then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
