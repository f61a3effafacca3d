// What compose/zookeeper.yaml needs. No registry provides ZooKeeper's image, so its container runs this machine's Java.
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { sh } from "../../chaos/cluster/machine";
import { missing } from "../../deploy-test/check";
import type { Docker } from "../part";

const jars = join(__dirname, "../.work/zookeeper-jars");

export const missingForZooKeeper = (): string | false | undefined => missing("java", "mvn");

/** The folder with the jars of ZooKeeper and of the last Apache Kafka that uses it. It outlasts the run. */
export async function zooKeeperJars(): Promise<string> {
  if (existsSync(jars)) return jars;
  const [pom, draft] = [join(__dirname, "zookeeper/pom.xml"), `${jars}-${process.pid}`];
  await sh("mvn", "-q", "-f", pom, "dependency:copy-dependencies", `-DoutputDirectory=${draft}`);
  renameSync(draft, jars);
  return jars;
}

/** The options of `withCompose` for a file in `compose` that has the service of zookeeper.yaml. */
export async function withZooKeeper({ images }: Docker, name: string) {
  const settings = await sh("sh", "-c", "java -XshowSettings:properties -version 2>&1");
  const env = {
    IMAGE: await images.build("kafka"),
    JAVA_HOME: /java\.home = (.+)/.exec(settings)![1]!,
    ZOOKEEPER_JARS: await zooKeeperJars(),
  };
  return { file: join(__dirname, "compose", `${name}.yaml`), env };
}
