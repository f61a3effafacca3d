// Measures what a user of the target `kafka` waits for. It asserts no time.
import { freePorts } from "@moldau/e2e-support";
import { check, describeUnless, includesLong } from "../../../support/suites";
import { missing } from "../../deploy-test/check";
import type { Part } from "../part";

const RUNS = 5;
const SIZE_MB_MAX = 300;

interface Times {
  readonly readyMs: number;
  readonly acknowledgedMs: number;
}

export const firstRecord: Part = (docker) => {
  check(`the image has less than ${SIZE_MB_MAX} MB`, async () => {
    const { engine, images } = docker();
    const megabytes = Number(await engine.docker("inspect", "--format={{.Size}}", await images.build("kafka"))) / 1e6;
    expect(megabytes).toBeLessThan(SIZE_MB_MAX);
    return `${Math.round(megabytes)} MB`;
  });
  if (!includesLong) return;

  describeUnless(missing("kcat"))("from docker run to the first acknowledged record", () => {
    check("with the variables for KRaft", async () => {
      const times: Times[] = [];
      for (let run = 0; run < RUNS; run++) times.push(await measure());
      const list = (key: keyof Times) => times.map((each) => Math.round(each[key])).join(", ");
      return `ready after ${list("readyMs")} ms; acknowledged after ${list("acknowledgedMs")} ms`;
    });
  });

  async function measure(): Promise<Times> {
    const { engine, images } = docker();
    const image = await images.build("kafka");
    const [port] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const listener = [`--publish=${address}:${port}`, `--env=KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${address}`];
    const container = `moldau-verify-${process.pid}-start`;
    const startMs = performance.now();
    try {
      // A client that started earlier would add its pause between attempts.
      await engine.start(["docker", "run", `--name=${container}`, ...listener, image]).printed(/is ready/);
      const readyMs = performance.now() - startMs;
      await engine.run(["kcat", "-b", address, "-P", "-t", "orders", "-X", "retry.backoff.ms=10"], { input: "tea\n" });
      return { readyMs, acknowledgedMs: performance.now() - startMs };
    } finally {
      await engine.attempt(["docker", "rm", "--force", "--volumes", container]);
    }
  }
};
