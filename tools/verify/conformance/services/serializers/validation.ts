// Validation where schemas, records and dead letters are in different processes, with certificates between them, driven by the CLI.
import { equal, match } from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { appendFileSync, copyFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, launcher } from "../../../../support/cluster";
import { type Result, runSteps } from "../results";
import type { Stage } from "../stage";
import { schemasFolder } from "./orders";

export async function securedValidation(stage: Stage): Promise<Result[]> {
  const registryPort = await freePort();
  const shape = `--split --secure --brokers 2 --controllers 1 --no-rest --registry-port ${registryPort}`;
  const cluster = await stage.up(shape.split(" "));
  const config = join(stage.dir, "client.properties");
  copyFileSync(join(cluster.data, "security/admin/client.properties"), config);
  appendFileSync(
    config,
    `\nbootstrap.servers=${cluster.bootstrap.join()}\nschema.registry.url=https://127.0.0.1:${registryPort}\n`,
  );
  const run = (line: string, input = "") => {
    const args = [launcher, ...line.split(" "), "--command-config", config, "--timeout", "120"];
    const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: schemasFolder, input, encoding: "utf8" });
    return stdout + stderr;
  };
  const customer = '{"name":"Ada"}\n';
  return runSteps({
    "a schema is registered over TLS with the cluster's login": async () => {
      equal(run("schema register people-value customer.proto"), "people-value version 1, id 1\n");
    },
    "both brokers take valid records and refuse others": async () => {
      run("topic create people --partitions 2 --config moldau.value.schema.validation=true");
      for (const partition of [0, 1]) {
        equal(run(`produce people -p ${partition} --schema`, customer), "");
        match(run(`produce people -p ${partition}`, customer), /the value names no schema/);
      }
    },
    "both write dead letters to the leader of one partition": async () => {
      run("topic create people.dead-letters --partitions 1");
      run("topic alter people --config moldau.schema.validation.failure=dead-letter");
      for (const partition of [0, 1]) equal(run(`produce people -p ${partition}`, `from ${partition}`), "");
      equal(run("consume people.dead-letters -e"), "from 0\nfrom 1\n");
      equal(run("consume people --schema -e"), customer.repeat(2));
    },
  });
}
