// `moldau kafkajs install` in a project of each package manager, and the real tracers on the result.
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { delimiter, join } from "node:path";
import { type Place, run } from "../package-test/command";

export const PACKAGE_MANAGERS = ["npm", "pnpm", "yarn"] as const;

const TOOLS = [
  "@opentelemetry/api@1",
  "@opentelemetry/context-async-hooks@3",
  "@opentelemetry/core@3",
  "@opentelemetry/instrumentation-kafkajs@0",
  "@opentelemetry/sdk-trace@3",
  "dd-trace@5",
  "pnpm@10",
  "yarn@1",
];
const moldau = join(__dirname, "../../../apps/cli/bin/moldau.cjs");

/** Installs the tracers and the package managers, and packs a library that depends on kafkajs 1. */
export async function installTools(tools: Place): Promise<void> {
  const bus = join(tools.folder, "bus");
  mkdirSync(bus);
  writeFileSync(
    join(bus, "package.json"),
    JSON.stringify({ name: "bus", version: "1.0.0", dependencies: { kafkajs: "^1.15.0" } }),
  );
  writeFileSync(join(bus, "index.js"), 'module.exports = require("kafkajs");\n');
  writeFileSync(join(tools.folder, "package.json"), "{}");
  await run(tools, "npm", ["pack", "./bus"]);
  await run(tools, "npm", ["install", "--no-audit", "--ignore-scripts", "--omit=optional", ...TOOLS]);
  cpSync(join(__dirname, "project"), tools.folder, { recursive: true });
  process.env.PATH = [join(tools.folder, "node_modules/.bin"), process.env.PATH].join(delimiter);
}

export async function checkPackageManager(
  name: string,
  { tools, project }: Record<"tools" | "project", Place>,
  brokers: string[],
): Promise<void> {
  const dependencies = { bus: "file:./bus-1.0.0.tgz", kafkajs: "^2.2.4" };
  writeFileSync(
    join(project.folder, "package.json"),
    JSON.stringify({ name: "shop", version: "1.0.0", private: true, dependencies }),
  );
  for (const file of ["bus-1.0.0.tgz", "round-trip.cjs"]) cpSync(join(tools.folder, file), join(project.folder, file));
  await run(project, name, ["install"]);
  await assert.rejects(run(project, "node", [moldau, "kafkajs", "check"]), /kafkajs 1\.\d+\.\d+ is not replaced/);
  assert.match(await run(project, "node", [moldau, "kafkajs", "install"]), /bus was written for kafkajs 1/);

  // Datadog's tracer prints its spans, but must not ask a real agent for its features.
  const agent = createServer((_request, response) => response.writeHead(404).end());
  await once(agent.listen(0, "127.0.0.1"), "listening");
  const agentUrl = `http://127.0.0.1:${(agent.address() as AddressInfo).port}`;
  const traced = (tracer: string) =>
    run(project, "node", [
      "--require",
      join(tools.folder, tracer),
      "round-trip.cjs",
      brokers.join(),
      `${name}-${tracer}`,
      agentUrl,
    ]);
  try {
    const spans = Array.from(
      (await traced("tracing.cjs")).matchAll(/^span (.*)$/gm),
      ([, json]) => JSON.parse(json!) as Record<string, string>,
    );
    const [sent, processed] = ["send", "process"].map((verb) => spans.find((span) => span.name!.startsWith(verb)));
    assert.deepEqual([spans.length, processed?.parentId], [2, sent?.spanId]);

    const lines = (await traced("datadog.cjs")).match(/^\{"traces".*$/gm) ?? [];
    const ofDatadog = lines.flatMap((line) =>
      (JSON.parse(line) as { traces: Record<string, string>[][] }).traces.flat(),
    );
    const [produced, consumed, ...more] = ofDatadog.filter((span) => span.name!.startsWith("kafka."));
    assert.deepEqual(
      [produced?.name, consumed?.name, consumed?.parent_id, more],
      ["kafka.produce", "kafka.consume", produced?.span_id, []],
    );
  } finally {
    agent.close();
  }
}
