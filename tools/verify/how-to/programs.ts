// The programs that pages need besides this checkout's.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { prepareReference } from "../../support/apache-kafka/reference.mjs";
import { firstRelease } from "../chaos/options";
import { root } from "./site";

const MIRROR_MAKER_VERSION = "4.1.0";

/** This machine lacks something that a page needs. */
export class Skipped extends Error {}

/** Builds the server of the first release, with this checkout's third-party packages. Returns its path, relative to `directory`. */
export function buildFirstRelease(directory: string): string {
  const source = join(directory, "older");
  mkdirSync(source);
  if (spawnSync("git", ["-C", root, "archive", "--output", `${source}.tar`, firstRelease]).status !== 0) {
    throw new Skipped(`this clone lacks commit ${firstRelease}`);
  }
  execFileSync("tar", ["-xf", `${source}.tar`, "-C", source]);
  symlinkSync(join(root, "node_modules"), join(source, "node_modules"));
  const read = (path: string) => JSON.parse(readFileSync(join(source, path), "utf8")) as Record<string, string>;
  const rooms = Object.keys(read("tools/workspace/rooms.json")).filter((key) => key.includes("/"));
  buildSync({
    absWorkingDir: source,
    entryPoints: ["apps/standalone/src/main.ts"],
    outfile: "standalone.cjs",
    bundle: true,
    platform: "node",
    target: "node20",
    packages: "external",
    alias: Object.fromEntries(rooms.map((room) => [read(`${room}/package.json`).name!, `./${room}/src`])),
  });
  return "older/standalone.cjs";
}

/** Gets Apache Kafka and its MirrorMaker 2 from Maven Central, and writes the start script into `bin`. */
export function installMirrorMaker(bin: string): void {
  const reason = prepareReference(console.log);
  if (reason) throw new Skipped(reason);
  const jars = join(root, "tools/support/apache-kafka/.work", `mirror-maker-${MIRROR_MAKER_VERSION}`);
  if (!existsSync(jars)) {
    console.log("fetching MirrorMaker 2 from Maven Central …");
    const args = [
      "-q",
      "-B",
      "dependency:copy-dependencies",
      `-Dkafka.version=${MIRROR_MAKER_VERSION}`,
      `-DoutputDirectory=${jars}.part`,
    ];
    if (spawnSync("mvn", args, { cwd: __dirname }).status !== 0) throw new Skipped("Maven cannot get MirrorMaker 2");
    renameSync(`${jars}.part`, jars);
  }
  const java = `java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${jars}/*'`;
  const script = `#!/bin/sh\nexec ${java} org.apache.kafka.connect.mirror.MirrorMaker "$@"\n`;
  writeFileSync(join(bin, "connect-mirror-maker.sh"), script, { mode: 0o755 });
}
