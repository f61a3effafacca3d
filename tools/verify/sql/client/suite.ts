// Client libraries of ksqlDB against `moldau up`, then the cost of many push queries and the latency of pull queries.
import { type LocalCluster, startLocalCluster } from "../../../support/cluster";
import { describeUnless, isBrief } from "../../../support/suites";
import { checkKsqldbClient, checkKsqldbJs, installLibraries } from "./libraries";
import { checkSharedReads, measurePullQueries } from "./load";
import { Server } from "./server";

const load = installLibraries();
let cluster: LocalCluster;
let url: string;

beforeAll(async () => {
  cluster = await startLocalCluster({ args: ["--sql-port", "0", "--no-rest", "--no-registry"] });
  url = await cluster.serviceUrl("sql");
});
afterAll(() => cluster.stop());

describeUnless(!load && "npm could not install them")("client libraries", () => {
  test("ksqldb-client", () => checkKsqldbClient(load!, url));
  test("ksqldb-js", () => checkKsqldbJs(load!, url));
});

test("push queries share their reads, and pull queries are measured", async () => {
  const server = new Server(url);
  try {
    await checkSharedReads(server, cluster.bootstrap, { queryCount: 1000, recordCount: isBrief ? 1000 : 10_000 });
    await measurePullQueries(server, cluster.bootstrap, isBrief ? 200 : 5000);
  } finally {
    server.close();
  }
});
