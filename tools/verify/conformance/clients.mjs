// The clients of the conformance run: how to find, install and start them.
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { referenceVersion } from "../../support/apache-kafka/reference.mjs";
import { attempt, installPython, python, work } from "./python.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const nodeHome = join(work, "node");
const java = join(work, `java-${referenceVersion}`);
const javaTools = join(work, "java-tools");
const go = join(work, "go");
const driver = (name) => join(here, "drivers", name);
// Up to six run at once, so each JVM gets a small heap, one GC thread and one compiler.
const javaOptions = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
const everyMechanism = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];
const everyProtocol = ["range", "cooperative-sticky", "consumer"];

const nodeVersion = (name) =>
  JSON.parse(readFileSync(join(nodeHome, "node_modules", name, "package.json"), "utf8")).version;
const pythonVersion = (name) => attempt(python, ["-c", `import importlib.metadata as m; print(m.version("${name}"))`]);

const isBuilt = (output, source) => existsSync(output) && statSync(output).mtimeMs > statSync(source).mtimeMs;

export function installNode(say) {
  const wanted = readFileSync(join(here, "package.json"), "utf8");
  const manifest = join(nodeHome, "package.json");
  if (!existsSync(join(nodeHome, "node_modules/kafkajs")) || readFileSync(manifest, "utf8") !== wanted) {
    say("installing kafkajs, @platformatic/kafka, node-rdkafka …");
    mkdirSync(nodeHome, { recursive: true });
    writeFileSync(manifest, wanted);
    attempt(
      "npm",
      ["install", "--no-audit", "--no-fund", "--no-package-lock", "--engine-strict=false", "--ignore-scripts"],
      { cwd: nodeHome },
    );
  }
}

function compileRdkafka(say) {
  const rdkafka = join(nodeHome, "node_modules/node-rdkafka");
  if (existsSync(rdkafka) && !existsSync(join(rdkafka, "build/Release/node-librdkafka.node"))) {
    say("compiling node-rdkafka (a few minutes) …");
    const prefix = dirname(dirname(process.execPath));
    const nodedir = existsSync(join(prefix, "include/node")) ? { npm_config_nodedir: prefix } : {};
    attempt("npm", ["run", "install", "--ignore-scripts=false"], { cwd: rdkafka, env: { ...process.env, ...nodedir } });
  }
}

function installJava(say) {
  const names = ["Driver", "ShareDriver"];
  if (names.every((name) => isBuilt(join(java, `classes/${name}.class`), driver(`java/${name}.java`)))) return;
  if (!attempt("javac", ["-version"]).ok || !attempt("mvn", ["-v"]).ok) return;
  say("fetching Kafka's Java client and compiling its driver …");
  if (!existsSync(join(java, "lib"))) {
    attempt("mvn", ["-q", "-B", "dependency:copy-dependencies", `-DoutputDirectory=${join(java, "lib")}`], {
      cwd: driver("java"),
    });
  }
  attempt("javac", [
    "-cp",
    join(java, "lib/*"),
    "-d",
    join(java, "classes"),
    ...names.map((name) => driver(`java/${name}.java`)),
  ]);
}

function installGo(say) {
  if (isBuilt(join(go, "driver"), driver("go/driver.go")) || !attempt("go", ["version"]).ok) return;
  say("fetching franz-go and compiling its driver …");
  cpSync(driver("go"), go, { recursive: true });
  attempt("go", ["build", "-mod=mod", "-buildvcs=false", "-o", "driver", "."], { cwd: go });
}

function installJavaTools(say) {
  if (
    existsSync(join(javaTools, `kafka_2.13-${referenceVersion}.jar`)) ||
    !attempt("java", ["-version"]).ok ||
    !attempt("mvn", ["-v"]).ok
  )
    return;
  say("fetching Kafka's console tools …");
  rmSync(javaTools, { recursive: true, force: true });
  attempt("mvn", ["-q", "-B", "dependency:copy-dependencies", `-DoutputDirectory=${javaTools}`], {
    cwd: driver("java-tools"),
  });
}

/** The version of a jar in a folder. */
const jarVersion = (folder, name) => new RegExp(`${name}-([\\d.]+)\\.jar`).exec(readdirSync(folder).join("\n"))?.[1];

const javaCommand = (...args) => [
  "java",
  [...javaOptions, "-cp", `${join(java, "lib/*")}:${join(java, "classes")}`, ...args],
];
const skipped = (reason) => ({ skipped: reason });
const nodeClient = (name, file, packageName) => ({
  name,
  mechanisms: everyMechanism,
  install: installNode,
  detect: () => {
    try {
      return { version: nodeVersion(packageName) };
    } catch {
      return skipped(`${packageName} could not be installed from the npm registry`);
    }
  },
  command: (task) => [process.execPath, [driver(file), JSON.stringify({ ...task, home: nodeHome })]],
});

/**
 * In the order of the table. `protocols`: supported group protocols, either an assignor of the classic protocol or `consumer` for
 * KIP-848; `mechanisms`: those with which it can log in; `staticMembers`: those that support static members; `transactions.workers`:
 * how many processes may share a transactional stage: more than one only if commits carry the member's generation (KIP-447). `mixes`:
 * protocols with which it is a member of groups of several clients; `invitesOthers`: whose cases those groups are.
 * `shareMember`: the command of a member of a share group.
 * `idleNeedsBootstrap`: an idle producer ignores a closed connection, so it finds another gateway only among its bootstrap addresses.
 */
export const clients = [
  {
    name: "kcat",
    install: () => undefined,
    detect: () => {
      const found = attempt("kcat", ["-V"]);
      if (!found.ok) return skipped("kcat is not installed (Debian: apt-get install kcat)");
      return {
        version: /Version (\S+) .*librdkafka ([\d.]+)/s.exec(found.out)?.slice(1).join(" / librdkafka ") ?? "?",
      };
    },
    command: (task) => [process.execPath, [driver("kcat.mjs"), JSON.stringify(task)]],
    cannotCreate: true,
    // One call per set of headers, since kcat takes them as arguments.
    unordered: true,
    // Debian's librdkafka cannot fetch tokens, and kcat cannot be given one.
    mechanisms: everyMechanism.filter((mechanism) => mechanism !== "OAUTHBEARER"),
  },
  {
    ...nodeClient("kafkajs", "kafkajs.mjs", "kafkajs"),
    protocols: ["roundrobin"],
    mixes: ["range"],
    idleNeedsBootstrap: true,
    transactions: { workers: 1 },
  },
  {
    ...nodeClient("@platformatic/kafka", "platformatic.mjs", "@platformatic/kafka"),
    protocols: ["roundrobin", "consumer"],
    // After a rebalance it reads again from the committed offset, although it had read further; also with Apache Kafka 4.0.0.
    rereads: true,
    idleNeedsBootstrap: true,
    noChain:
      "its consumer (1.35.0) filters only one aborted transaction per producer and fetch, so the result cannot be exact",
  },
  {
    ...nodeClient("node-rdkafka", "rdkafka.mjs", "node-rdkafka"),
    protocols: everyProtocol,
    staticMembers: ["range", "consumer"],
    transactions: { workers: 2 },
    detect: () => {
      if (!existsSync(join(nodeHome, "node_modules/node-rdkafka/build/Release/node-librdkafka.node"))) {
        return skipped("node-rdkafka did not compile here (needs a C++ compiler and Node's headers)");
      }
      const found = attempt(process.execPath, [
        "-p",
        `require(${JSON.stringify(join(nodeHome, "node_modules/node-rdkafka"))}).librdkafkaVersion`,
      ]);
      return { version: `${nodeVersion("node-rdkafka")} / librdkafka ${found.out.trim()}` };
    },
  },
  {
    name: "confluent-kafka (Python)",
    install: installPython,
    detect: () => {
      const found = pythonVersion("confluent-kafka");
      return found.ok
        ? { version: found.out.trim() }
        : skipped("confluent-kafka could not be installed (needs python3 with venv and PyPI)");
    },
    command: (task) => [python, [driver("confluent.py"), JSON.stringify(task)]],
    shareMember: (args) => [python, [driver("confluent_share.py"), ...args]],
    mechanisms: everyMechanism,
    protocols: everyProtocol,
    mixes: everyProtocol,
    staticMembers: ["range", "consumer"],
    transactions: { workers: 2 },
  },
  {
    name: "kafka-python",
    install: installPython,
    detect: () => {
      const found = pythonVersion("kafka-python");
      return found.ok
        ? { version: found.out.trim() }
        : skipped("kafka-python could not be installed (needs python3 with venv and PyPI)");
    },
    command: (task) => [python, [driver("kafka_python.py"), JSON.stringify(task)]],
    mechanisms: everyMechanism,
    protocols: ["range"],
  },
  {
    name: "kafka-clients (Java)",
    install: installJava,
    detect: () => {
      if (!existsSync(join(java, "classes/Driver.class")))
        return skipped("no JDK with Maven, or Maven Central cannot be reached");
      return { version: jarVersion(join(java, "lib"), "kafka-clients") ?? "?" };
    },
    command: (task) => javaCommand("Driver", JSON.stringify(task)),
    shareMember: (args) => javaCommand("ShareDriver", ...args),
    mechanisms: everyMechanism,
    protocols: everyProtocol,
    mixes: everyProtocol,
    staticMembers: ["range", "consumer"],
    transactions: { workers: 2 },
  },
  {
    name: "kafka console tools (Java)",
    install: installJavaTools,
    detect: () => {
      const version = existsSync(javaTools) ? jarVersion(javaTools, "kafka-tools") : undefined;
      return version ? { version } : skipped("no JDK with Maven, or Maven Central cannot be reached");
    },
    command: (task) => [process.execPath, [driver("console-tools.mjs"), JSON.stringify({ ...task, home: javaTools })]],
    mechanisms: everyMechanism,
    // The console producer chooses the partition; the console consumer does not report its assignment.
    choosesPartition: true,
    hidesAssignment: true,
    reassigns: true,
    readsLag: true,
    resetsOffsets: true,
  },
  {
    name: "franz-go",
    install: installGo,
    detect: () =>
      existsSync(join(go, "driver"))
        ? { version: /franz-go v(\S+)/.exec(readFileSync(join(go, "go.mod"), "utf8"))[1] }
        : skipped("Go is not installed, or its module proxy cannot be reached"),
    shareMember: (args) => [join(go, "driver"), args],
    cannotCreate: true,
    onlyOwnCases: true,
  },
  {
    name: "burrow",
    install: () => undefined,
    detect: () => skipped("version 1.2.1 of the distribution needs ZooKeeper; newer ones have to be compiled"),
  },
  {
    name: "moldau (libs/sdk/client)",
    install: () => undefined,
    detect: () => ({ version: "libs/sdk/client" }),
    command: (task) => [
      process.execPath,
      ["--import", "tsx", "--conditions", "@moldau/source", driver("moldau.mjs"), JSON.stringify(task)],
    ],
    mechanisms: everyMechanism,
    protocols: everyProtocol,
    mixes: everyProtocol,
    invitesOthers: true,
    staticMembers: ["range", "consumer"],
    transactions: { workers: 2 },
  },
  {
    name: "old versions (raw)",
    install: () => undefined,
    detect: () => ({ version: "libs/wire/protocol" }),
    command: (task) => [
      process.execPath,
      ["--import", "tsx", "--conditions", "@moldau/source", driver("old-versions.ts"), JSON.stringify(task)],
    ],
    cannotCreate: true,
    oldVersions: true,
    onlyOwnCases: true,
  },
];

/**
 * Installs the clients as far as possible; never fails, since missing clients are reported by name. Cases borrow tools from each other,
 * so `wanted` only decides about node-rdkafka, which takes minutes to compile.
 */
export function installClients(say, wanted) {
  mkdirSync(work, { recursive: true });
  for (const install of new Set(clients.map((client) => client.install))) install(say);
  if (wanted?.includes("node-rdkafka") ?? true) compileRdkafka(say);
}
