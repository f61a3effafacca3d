// Runs the commands for containers in docs/operations/roles.md, and compares what they print with the page.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { parse } from "yaml";
import { check, includesLong } from "../../../support/suites";
import { sh } from "../../chaos/cluster/machine";
import { root } from "../../deploy-test/check";
import { type Compose, withCompose } from "../engine/compose";
import { missingLine, stepsOf } from "../../how-to/page";
import type { Docker, Part } from "../part";

export const rolesPage: Part = (docker) => {
  if (!includesLong) return;
  check("replaces roles under load, adds gateways, and follows a record", async () => {
    const { engine, images } = docker();
    await images.prepare();
    const cwd = join(images.deploy, "roles");
    const file = join(cwd, "compose.yaml");
    if (!engine.host.hasRegistry) await buildCollector(docker(), file);
    const page = readFileSync(join(root, "docs/operations/roles.md"), "utf8");
    await withCompose(engine, { file }, async (compose, project) => {
      for (const step of stepsOf(page.slice(page.indexOf("## In containers")))) {
        if ("event" in step) {
          await awaitNewRecords(compose);
          continue;
        }
        console.log(`  $ ${step.line}`);
        const command = ["timeout", "10m", "bash", "-eo", "pipefail", "-c", step.line];
        const { status, output } = await engine.attempt(command, { cwd, env: { COMPOSE_PROJECT_NAME: project } });
        assert.equal(status, step.status, `${step.line} printed:\n${output}`);
        const missing = missingLine(step.shown, output);
        assert(missing === undefined, `The page shows "${missing}", and ${step.line} printed:\n${output}`);
      }
    });
  });
};

/** The page's only event: the group receives a number that is higher than all before, and has then missed none of those. */
async function awaitNewRecords(compose: Compose): Promise<void> {
  const received = async () => {
    const lines = await compose("logs", "--no-log-prefix", "consumer");
    return new Set(lines.match(/^\d+$/gm)?.map(Number));
  };
  const next = Math.max(-1, ...(await received())) + 1;
  await eventually(
    async () => {
      const numbers = await received();
      expect(Array.from({ length: next + 1 }, (_, number) => number).filter((each) => !numbers.has(each))).toEqual([]);
    },
    { intervalMs: 1_000 },
  );
}

/** Builds the collector from its Go modules, under the name of the image in the Compose file. */
async function buildCollector({ engine, directory }: Docker, file: string): Promise<void> {
  const { services } = parse(readFileSync(file, "utf8"), { merge: true }) as {
    services: { collector: { image: string } };
  };
  const files = join(directory, "collector");
  mkdirSync(files, { recursive: true });
  await sh(
    "env",
    "CGO_ENABLED=0",
    "go",
    "build",
    "-C",
    join(__dirname, "collector"),
    "-buildvcs=false",
    "-o",
    join(files, "otelcol"),
  );
  await sh("tar", "-cf", `${files}.tar`, "-C", files, ".");
  const command = 'CMD ["/otelcol", "--config=/etc/otelcol/config.yaml"]';
  await engine.docker("import", `--change=${command}`, "--change=USER 10001", `${files}.tar`, services.collector.image);
}
