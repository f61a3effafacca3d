// Measures what a user of the target `kafka` waits for. It asserts no time.
import { freePorts } from "@moldau/e2e-support";
import { check, describeUnless, includesLong } from "../../../support/suites";
import { missing } from "../../deploy-test/check";
import type { Part } from "../part";

const RUNS = 5;
const SIZE_MB_MAX = 300;
/** The client's own pauses would otherwise be most of the time. */
const EAGER = ["reconnect.backoff.ms", "reconnect.backoff.max.ms", "retry.backoff.ms", "retry.backoff.max.ms"];

const MODES = {
  KRaft: [],
  ZooKeeper: ["--env=KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181"],
};

export const firstRecord: Part = (docker) => {
  check(`the image has less than ${SIZE_MB_MAX} MB`, async () => {
    const { engine, images } = docker();
    const megabytes = Number(await engine.docker("inspect", "--format={{.Size}}", await images.build("kafka"))) / 1e6;
    expect(megabytes).toBeLessThan(SIZE_MB_MAX);
    return `${Math.round(megabytes)} MB`;
  });
  if (!includesLong) return;

  describeUnless(missing("kcat"))("from docker run to the first acknowledged record", () => {
    for (const [mode, options] of Object.entries(MODES)) {
      check(`with the variables for ${mode}`, async () => {
        const times: number[] = [];
        for (let run = 0; run < RUNS; run++) times.push(await measure(options));
        return `${times.map(Math.round).join(", ")} ms`;
      });
    }
  });

  async function measure(options: readonly string[]): Promise<number> {
    const { engine, images } = docker();
    const image = await images.build("kafka");
    const [port] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const listener = [`--publish=${address}:${port}`, `--env=KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${address}`];
    const kcat = ["kcat", "-b", address, "-P", "-E", "-t", "orders", ...EAGER.flatMap((key) => ["-X", `${key}=10`])];
    const startMs = performance.now();
    const container = (await engine.docker("run", "-d", ...listener, ...options, image)).trim();
    try {
      await engine.run(kcat, { input: "tea\n" });
      return performance.now() - startMs;
    } finally {
      await engine.attempt(["docker", "rm", "--force", "--volumes", container]);
    }
  }
};
