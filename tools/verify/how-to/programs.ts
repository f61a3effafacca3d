// The programs that pages need besides this checkout's.
import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { mirrorMakerClassPath, prepareMirrorMaker } from "../../support/apache-kafka/mirror-maker";
import { prepareReference } from "../../support/apache-kafka/reference.mjs";
import { bundleOf } from "../../support/cluster";
import { hasCommit, releases, releaseTree } from "../releases/releases";

/** This machine lacks something that a page needs. */
export class Skipped extends Error {}

/** Builds the server of the first release, with this checkout's third-party packages. Returns its path, relative to `directory`. */
export function buildFirstRelease(directory: string): string {
  const commit = releases[0]!;
  if (!hasCommit(commit)) throw new Skipped(`this clone lacks commit ${commit}`);
  const tree = releaseTree(commit, join(directory, "releases"));
  return relative(directory, bundleOf("standalone", tree.directory));
}

/** Gets Apache Kafka and its MirrorMaker 2 from Maven Central, and writes the start script into `bin`. */
export function installMirrorMaker(bin: string): void {
  const reason = prepareReference(console.log) ?? prepareMirrorMaker();
  if (reason) throw new Skipped(reason);
  const java = `java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${mirrorMakerClassPath}'`;
  const script = `#!/bin/sh\nexec ${java} org.apache.kafka.connect.mirror.MirrorMaker "$@"\n`;
  writeFileSync(join(bin, "connect-mirror-maker.sh"), script, { mode: 0o755 });
}
