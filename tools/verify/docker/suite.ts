// Tests the images under a real Docker engine.
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { argumentsOf, describeUnless, temporaryFolder } from "../../support/suites";
import { defaultImage } from "./default-image";
import { Images } from "./engine/images";
import { prepareEngine } from "./engine/start-engine";
import { composeFiles } from "./kafka/compose-files";
import { firstRecord } from "./kafka/first-record";
import { repeatedStarts } from "./kafka/repeated-starts";
import { testcontainers } from "./kafka/testcontainers";
import { zooKeeper } from "./kafka/zookeeper";
import type { Docker, Part } from "./part";
import { roleImages } from "./roles/role-images";
import { rolesPage } from "./roles/roles-page";
import { testCluster } from "./test-cluster";

const parts: Record<string, Part> = {
  default: defaultImage,
  "role-images": roleImages,
  roles: rolesPage,
  "test-cluster": testCluster,
  kafka: composeFiles,
  "kafka-start": firstRecord,
  "kafka-zookeeper": zooKeeper,
  "kafka-restarts": (docker) => repeatedStarts(Number(values.starts))(docker),
  testcontainers,
};

const usage = `Usage: npm run verify -- docker [PART...] [--brief] [--only=PATTERN] [--keep DIR] [--starts N]
Parts: ${Object.keys(parts).join(", ")}

  --keep DIR  work in this folder, whose path must be short; a later run reuses the base images and layers in it
  --starts N  the number of starts in kafka-restarts, which runs only with this option

Example: npm run verify -- docker default --keep /tmp/docker`;
const options = { keep: { type: "string" }, starts: { type: "string", default: "0" } } as const;
const { positionals, values } = argumentsOf(usage, options, Object.keys(parts));

const directory = values.keep === undefined ? temporaryFolder("docker") : resolve(values.keep);
mkdirSync(directory, { recursive: true });
const provideEngine = prepareEngine(join(directory, "engine"));

describeUnless(typeof provideEngine === "string" && provideEngine)("docker", () => {
  let docker: Docker;
  beforeAll(async () => {
    if (typeof provideEngine === "string") return;
    const engine = await provideEngine();
    docker = { engine, images: new Images(engine, directory), directory };
  });
  for (const [name, declare] of Object.entries(parts))
    if (positionals.length === 0 || positionals.includes(name)) describe(name, () => declare(() => docker));
});
