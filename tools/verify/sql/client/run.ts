// Client libraries of ksqlDB against `moldau up`, then the cost of many push queries and the latency of pull queries.
import { startLocalCluster } from "../../../support/cluster";
import { checkKsqldbClient, checkKsqldbJs, installLibraries } from "./libraries";
import { checkSharedReads, measurePullQueries } from "./load";
import { Server } from "./server";

async function main(): Promise<void> {
  const isBrief = process.argv.includes("--brief");
  const load = installLibraries();
  const cluster = await startLocalCluster({ args: ["--sql-port", "0", "--no-rest", "--no-registry"] });
  try {
    const url = await cluster.serviceUrl("sql");
    if (load === undefined) console.log("SKIPPED client libraries: npm could not install them");
    else {
      await checkKsqldbClient(load, url);
      await checkKsqldbJs(load, url);
    }
    const server = new Server(url);
    try {
      await checkSharedReads(server, cluster.bootstrap, { queryCount: 1000, recordCount: isBrief ? 1000 : 10_000 });
      await measurePullQueries(server, cluster.bootstrap, isBrief ? 200 : 5000);
    } finally {
      server.close();
    }
  } finally {
    await cluster.stop();
  }
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
