// The real Kafka modules of Testcontainers. Each program in `testcontainers` starts one container for each variant of its module, prints
// "started VARIANT CONTAINER BOOTSTRAP" for it, and leaves it running.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { check, describeUnless, includesLong } from "../../../support/suites";
import { sh } from "../../chaos/cluster/machine";
import { missing } from "../../deploy-test/check";
import type { Engine } from "../engine/engine";
import type { Part } from "../part";

/** The modules read the tag as a version of Confluent's image. */
const TAG = "7.6.0";
const work = join(__dirname, "../.work/testcontainers");
const at = (name: string) => join(work, name);

interface Module {
  readonly needs: readonly string[];
  readonly variants: readonly string[];
  /** Installs the module, and returns the command of its program. */
  install(engine: Engine): Promise<string[]>;
}

const MODULES: Record<string, Module> = {
  Java: {
    needs: ["java", "mvn"],
    variants: ["apache", "confluent", "deprecated-zookeeper", "deprecated-kraft"],
    async install(engine) {
      await sh("mvn", "-q", "-f", at("pom.xml"), "dependency:build-classpath", `-Dmdep.outputFile=${at("classpath")}`);
      // The client's default is newer than Debian's engine.
      const api = (await engine.docker("version", "--format={{.Server.APIVersion}}")).trim();
      return ["java", `-Dapi.version=${api}`, "-cp", readFileSync(at("classpath"), "utf8"), "Start.java"];
    },
  },
  Python: {
    needs: ["python3"],
    variants: ["zookeeper", "kraft"],
    async install() {
      await sh("python3", "-m", "pip", "install", "--no-compile", "--target", at("python"), "testcontainers==4.16.*");
      return ["env", `PYTHONPATH=${at("python")}`, "python3", "start.py"];
    },
  },
  Node: {
    needs: ["openssl"],
    variants: ["zookeeper", "kraft", "zookeeper-sasl", "kraft-sasl", "version-11"],
    async install() {
      const packages = ["@testcontainers/kafka@12.2", "kafka-11@npm:@testcontainers/kafka@11"];
      await sh("npm", "install", "--prefix", work, "--no-save", "--ignore-scripts", ...packages);
      const subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"];
      const [key, certificate] = [at("key.pem"), at("certificate.pem")];
      await sh(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        ...subject,
        "-keyout",
        key,
        "-out",
        certificate,
      );
      const store = ["-passout", "pass:secret", "-out", at("keystore.pfx")];
      await sh("openssl", "pkcs12", "-export", "-inkey", key, "-in", certificate, ...store);
      return [process.execPath, "start.mjs"];
    },
  },
  Go: {
    needs: ["go"],
    variants: ["kraft"],
    async install() {
      await sh("go", "build", "-C", work, "-mod=mod", "-o", "start-go", "start.go");
      return [at("start-go")];
    },
  },
};

const SASL = [
  "security.protocol=SASL_SSL",
  "sasl.mechanisms=SCRAM-SHA-512",
  "sasl.username=alice",
  "sasl.password=alice-secret",
  `ssl.ca.location=${at("certificate.pem")}`,
].flatMap((setting) => ["-X", setting]);

export const testcontainers: Part = (docker) => {
  if (!includesLong) return;
  for (const [language, module] of Object.entries(MODULES)) {
    describeUnless(missing("kcat", ...module.needs))(language, () => {
      check(`starts ${module.variants.join(", ")}, and a group reads a record from each`, () => checkModule(module));
    });
  }

  async function checkModule(module: Module): Promise<void> {
    const { engine, images } = docker();
    const built = await images.build("kafka");
    const image = `${built}:${TAG}`;
    await engine.docker("tag", built, image);
    cpSync(join(__dirname, "testcontainers"), work, { recursive: true });
    // The reaper would remove the containers when the program exits. To find the host, a module may pull a further image.
    const env = { TESTCONTAINERS_RYUK_DISABLED: "true", TESTCONTAINERS_HOST_OVERRIDE: "127.0.0.1" };
    const options = { cwd: work, env };
    const { output } = await engine.attempt([...(await module.install(engine)), image], options);
    const started = [
      ...output.matchAll(/^started (?<variant>\S+) (?<container>\S+) (\w+:\/\/)?(?<bootstrap>\S+)$/gm),
    ].map(({ groups }) => groups as { variant: string; container: string; bootstrap: string });
    try {
      if (started.length < module.variants.length) console.log(output.slice(-8_000));
      expect(started.map(({ variant }) => variant)).toEqual(module.variants);
      for (const { variant, container, bootstrap } of started) {
        // The module for Node does not wait for the broker.
        await eventually(() => engine.docker("exec", container, "healthcheck"));
        const kcat = ["kcat", "-b", bootstrap, ...(variant.endsWith("-sasl") ? SASL : [])];
        await engine.run([...kcat, "-P", "-t", "orders"], { input: `${variant}\n` });
        const group = ["-G", "readers", "-X", "auto.offset.reset=earliest", "-c", "1", "orders"];
        expect(await engine.run([...kcat, ...group])).toBe(`${variant}\n`);
      }
    } finally {
      await engine.attempt(["docker", "rm", "--force", "--volumes", ...started.map(({ container }) => container)]);
    }
  }
};
