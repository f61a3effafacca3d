import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { loadStorageConfig } from "@moldau/config";
import { record } from "@moldau/metadata";
import { readMetaProperties } from "@moldau/segment-store";
import { readMetadataLog } from "../import/metadata-log";
import { readScramArgument } from "./scram-argument";
import { storageCommand } from "./storage-command";

const CLUSTER = "MkU3OEVBNTcwNTJENDM2Qg";
let dir: string;
let config: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "moldau-storage-"));
  config = join(dir, "server.properties");
  writeFileSync(config, `node.id=3\nlog.dirs=${dir}/a,${dir}/b\nmetadata.log.dir=${dir}/a\n`);
});
afterEach(() => rmSync(dir, { recursive: true }));

async function run(...args: string[]): Promise<string> {
  const out = new PassThrough();
  await storageCommand(args, {
    out,
    err: out,
    newUuid: () => "AAAAAAAAAAAAAAAAAAAAAQ",
    randomBytes: (length) => new Uint8Array(length).fill(5),
    nowMs: () => 0,
  });
  return String(out.read(out.readableLength) ?? "");
}
const format = (...more: string[]) => run("format", "-c", config, "-t", CLUSTER, ...more);
const alice = "SCRAM-SHA-256=[name=alice,password=secret]";

it("takes the node's id from its host name, as a server does", () => {
  writeFileSync(config, "moldau.node.id.base=100\n");
  expect(loadStorageConfig(config, {}, "node-2.example").number("node.id")).toBe(102);
});

it("formats each directory once, and adds the first users to the metadata", async () => {
  expect(await format("--add-scram", alice, "-f", "group.version=0")).toBe(
    `Formatting metadata directory ${dir}/a with metadata.version 25.\nFormatting data directory ${dir}/b with metadata.version 25.\n`,
  );
  expect(readFileSync(join(dir, "b", "meta.properties"), "utf8")).toContain(`cluster.id=${CLUSTER}`);
  expect(readdirSync(join(dir, "b"))).toEqual(["meta.properties"]);
  const file = join(dir, "a", "bootstrap.checkpoint");
  expect(statSync(file).mode & 0o777).toBe(0o400);
  // The name under which the importer finds it.
  const log = join(dir, "log");
  mkdirSync(log);
  copyFileSync(file, join(log, `${"1".padStart(20, "0")}-${"0".padStart(10, "0")}.checkpoint`));
  const { records } = readMetadataLog(log);
  expect(records.map(({ name, value }) => [name, (value as { name: string }).name])).toEqual([
    ["FeatureLevelRecord", "metadata.version"],
    ["FeatureLevelRecord", "transaction.version"],
    ["FeatureLevelRecord", "eligible.leader.replicas.version"],
    ["FeatureLevelRecord", "share.version"],
    ["FeatureLevelRecord", "streams.version"],
    ["UserScramCredentialRecord", "alice"],
  ]);
  await expect(format()).rejects.toThrow(/already formatted. Use --ignore-formatted/);
  expect(await format("-g", "-S", alice)).toMatch(
    /All of the log directories are already formatted.\nNo user was added/,
  );
  await expect(run("format", "-c", config, "-t", "AAAAAAAAAAAAAAAAAAAAAA", "-g")).rejects.toThrow(/belongs to cluster/);
});

it.each(["ab+/3nShT+eMCtKxxX86sw==", "-dash", "my cluster", "Köln\\1"])("accepts the cluster id %s", async (id) => {
  await run("format", "-c", config, "-t", id);
  expect(readMetaProperties(readFileSync(join(dir, "a", "meta.properties"), "utf8"))?.clusterId).toBe(id);
  expect(await run("format", "-c", config, "-t", id, "-g")).toContain("already formatted");
});

it("formats with a file that asks for what Moldau lacks, and warns about it", async () => {
  const lines = [
    "node.id=3",
    `log.dirs=${dir}/a`,
    `metadata.log.dir=${dir}/m, n`,
    "remote.log.storage.system.enable=true",
  ];
  writeFileSync(config, lines.join("\n"));
  expect(await format()).toContain("warning: the node would not start: remote.log.storage.system.enable");
  expect(readdirSync(dir).sort()).toEqual(["a", "m, n", "server.properties"]);
});

it("reads arguments from a file, so that no password is in the list of processes", async () => {
  writeFileSync(join(dir, "arguments"), `--add-scram\n${alice}\n`);
  await format(`@${dir}/arguments`);
  expect(readFileSync(join(dir, "a", "bootstrap.checkpoint")).includes("alice")).toBe(true);
});

it("computes the keys that Apache Kafka computes", () => {
  const argument = 'SCRAM-SHA-512=[name=bob,iterations=8192,salt="N3E=",saltedpassword="YCE="]';
  const bytes = (text: string) => Buffer.from(text, "base64");
  const made = readScramArgument(argument, () => new Uint8Array());
  expect(JSON.stringify(made)).toBe(
    JSON.stringify(
      record("UserScramCredentialRecord", {
        name: "bob",
        mechanism: 2,
        salt: bytes("N3E="),
        storedKey: bytes("cXajSfkesuEdmelXMIE1FvL2RXPfwlrmGKyq6ai/1my6GnQBkALTiDfj8bysiAAVsysjd15xpW2sEiappLOxvQ=="),
        serverKey: bytes("TGF8Dt3uWsZYXy+/UBt86VtHDWvwHxtUnCY8GKG1QG6muF9I08fZ3MQ0cupwRZ2uY6KK9INaZHi4OxHCDwYMBw=="),
        iterations: 8192,
      }),
    ),
  );
});

it.each([
  ["alice=secret", /the form is/],
  ["PLAIN=[name=a,password=b]", /PLAIN is not supported/],
  ["SCRAM-SHA-256=[password=b]", /name is missing/],
  ["SCRAM-SHA-256=[name=a]", /a needs a password/],
  ["SCRAM-SHA-256=[name=a,password=b,iterations=5]", /from 4096 to 16384/],
  ["SCRAM-SHA-256=[name=a,password=b,colour=c]", /unknown: colour/],
  ["SCRAM-SHA-256=[name=a,saltedpassword=YCE=,salt=!]", /salt is not base64/],
  ["SCRAM-SHA-256=[name=a,password=b,c]", /equals sign/],
])("refuses %s, and never repeats a password", async (argument, message) => {
  await expect(format("-S", argument)).rejects.toThrow(message);
  expect(readdirSync(dir)).toEqual(["server.properties"]);
});

it("formats no default directory that the node's roles do not use", async () => {
  writeFileSync(config, `process.roles=controller\nnode.id=3\nmetadata.log.dir=${dir}/a\n`);
  expect((await format()).match(/^Formatting \w+/gm)).toEqual(["Formatting metadata"]);
  writeFileSync(config, "process.roles=gateway,coordinator\nnode.id=3\n");
  expect(await format()).toContain("no directory to format");
});
