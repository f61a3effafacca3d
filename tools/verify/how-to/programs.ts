// The programs that pages need besides this checkout's.
import { symlinkSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { mirrorMakerClassPath, prepareMirrorMaker } from "../../support/apache-kafka/mirror-maker";
import { prepareReference } from "../../support/apache-kafka/reference.mjs";
import { bundleOf } from "../../support/cluster";
import { lacksRelease, releaseTree } from "../releases/releases";

/** This machine lacks something that a page needs. */
export class Skipped extends Error {}

/** Links the last release into `directory`. Returns the path of its server, relative to that directory. */
export function linkLastRelease(directory: string): string {
  const reason = lacksRelease();
  if (reason) throw new Skipped(reason);
  const link = join(directory, "release");
  symlinkSync(releaseTree().directory, link);
  return relative(directory, bundleOf("standalone", link));
}

/** Gets Apache Kafka and its MirrorMaker 2 from Maven Central, and writes the start script into `bin`. */
export function installMirrorMaker(bin: string): void {
  const reason = prepareReference(console.log) ?? prepareMirrorMaker();
  if (reason) throw new Skipped(reason);
  const java = `java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${mirrorMakerClassPath}'`;
  const script = `#!/bin/sh\nexec ${java} org.apache.kafka.connect.mirror.MirrorMaker "$@"\n`;
  writeFileSync(join(bin, "connect-mirror-maker.sh"), script, { mode: 0o755 });
}
