// The HDFS sink against Hadoop's minicluster. Files are read back through HDFS's own protocol. See ../README.md.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { type SinkConnector, sinkContract, testSink } from "@moldau/connect";
import { hdfsSink } from "@moldau/connectors-object-store";
import { fetchJars } from "../../../support/apache-kafka/maven.mjs";
import { Program } from "../../../support/cluster";
import { describeUnless, includesLong } from "../../../support/suites";
import { describeContract, storeContract } from "../contract/contracts";
import { checkFencing, checkFormats, checkKills, checkOutage, checkPartitions, type Store } from "../s3/checks";
import { filesIn, hasReaders, NO_READERS } from "../s3/read-back";

const JARS = join(__dirname, "../../../support/apache-kafka/.work/hadoop-3.5.0");

async function checkNamesAndPermissions(store: Store): Promise<void> {
  const write = async (user: string): Promise<void> => {
    const settings = { "hdfs.user": user, "topics.dir": "names", "format.class": "StringFormat" };
    const sink = await testSink(store.sink, { config: { ...store.config, ...settings } });
    await sink.put([{ value: "a" }, { value: "b" }]);
    await sink.close();
  };
  await assert.rejects(write("stranger"), { name: "ConfigError", message: /Permission denied: user=stranger/ });
  await write("connect");
  const names = filesIn(join(await store.fetch("names"), "test")).map((path) => basename(path));
  assert.deepEqual(names, ["test+0+0000000000+0000000001.txt"]);
  console.log("  a file's name has its first and last offset, and a missing permission is reported");
}

const hasJava = spawnSync("java", ["-version"]).status === 0;
const missing = !hasReaders ? NO_READERS : !hasJava ? "no Java" : fetchJars(join(__dirname, "pom.xml"), JARS);

describeUnless(missing)("HDFS", () => {
  let scratch: string;
  let cluster: Program;
  let hdfs: Store;
  let commandCount = 0;
  const command = async (...words: string[]): Promise<void> => {
    cluster.child.stdin!.write(`${words.join("\t")}\n`);
    await cluster.printed(new RegExp(`^done ${++commandCount}\\.`, "m"));
  };
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), "moldau-hdfs-"));
    const options = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m", `-Djava.io.tmpdir=${scratch}`];
    // WebHDFS uses a version of JAXB that needs this from Java 17 on.
    options.push("--add-opens=java.base/java.lang=ALL-UNNAMED");
    const args = [...options, "-cp", join(JARS, "*"), join(__dirname, "MiniCluster.java"), join(scratch, "dfs")];
    cluster = new Program(spawn("java", args, { cwd: scratch, env: { ...process.env, LC_ALL: "C.UTF-8" } }));
    const [, port] = await cluster.printed(/^ready (\d+)\./m);
    hdfs = {
      sink: hdfsSink as unknown as SinkConnector,
      config: { "hdfs.url": `webhdfs://127.0.0.1:${port}/data`, "hdfs.user": "connect" },
      fetch: (folder) => command("copy", `/data/${folder}`, join(scratch, folder)).then(() => join(scratch, folder)),
    };
  });
  afterAll(async () => {
    await cluster.stop("SIGKILL");
    rmSync(scratch, { recursive: true, force: true });
  });

  test("formats", () => checkFormats(hdfs, { isBrief: true }));
  test("fencing", () => checkFencing(hdfs));
  if (!includesLong) return;
  test("partitions", () => checkPartitions(hdfs));
  test("names", () => checkNamesAndPermissions(hdfs));
  const outage = () => command("safe-mode", "ENTER").then(() => () => command("safe-mode", "LEAVE"));
  test("outage", () => checkOutage(hdfs, outage));
  describeContract(
    "sink",
    sinkContract(
      hdfsSink,
      storeContract(() => hdfs, outage),
    ),
  );
  test("kills", () => checkKills(hdfs));
});
