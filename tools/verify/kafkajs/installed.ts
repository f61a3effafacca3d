// The small package in an application, installed from the file of `npm run pack:kafkajs`.
import assert from "node:assert/strict";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { Program } from "../../support/cluster";
import { bytesOf } from "../package-test/checks";
import { type Place, run, start } from "../package-test/command";

const root = join(__dirname, "../../..");
const SIZE_MB_MAX = 10;
const DEPENDENTS = [
  "@nestjs/common@11",
  "@nestjs/core@11",
  "@nestjs/microservices@11",
  "@opentelemetry/api@1",
  "@opentelemetry/context-async-hooks@3",
  "@opentelemetry/core@3",
  "@opentelemetry/instrumentation-kafkajs@0",
  "@opentelemetry/sdk-trace@3",
  "@types/node@26",
  "reflect-metadata@0.2",
  "rxjs@7",
];

export async function install(place: Place): Promise<string> {
  const { folder } = place;
  await run({ ...place, folder: root }, "npm", ["run", "pack:kafkajs", "--", "--out", folder]);
  const manifest = { dependencies: { kafkajs: "file:moldau-kafkajs-2.2.4.tgz" }, overrides: { kafkajs: "$kafkajs" } };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  await run(place, "npm", ["install", "--no-audit"]);
  const megabytes = bytesOf(join(folder, "node_modules")) / 1e6;
  assert.ok(megabytes < SIZE_MB_MAX, `${megabytes} MB`);
  // A bundler fails on any file that the package refers to and lacks.
  buildSync({
    entryPoints: [join(folder, "node_modules/kafkajs/index.js")],
    bundle: true,
    platform: "node",
    write: false,
  });
  await run(place, "npm", ["install", "--no-audit", ...DEPENDENTS]);
  cpSync(join(__dirname, "project"), folder, { recursive: true });
  cpSync(join(root, "docs/examples/nest-app.ts"), join(folder, "nest-app.ts"));
  const options = [
    "--strict",
    "--module",
    "nodenext",
    "--types",
    "node",
    "--experimentalDecorators",
    "--emitDecoratorMetadata",
  ];
  await run(place, "node", [require.resolve("typescript/lib/tsc.js"), ...options, "nest-app.ts", "codecs.mts"]);
  return `${megabytes.toFixed(1)} MB installed`;
}

export async function checkNest(place: Place, brokers: string[]): Promise<void> {
  const traced = ["--require", "./tracing.cjs"];
  const app = new Program(start(place, "node", [...traced, "nest-app.js"], { KAFKA: brokers.join() }));
  try {
    await app.printed(/successfully started/);
    const clientOutput = await run(place, "node", [...traced, "nest-client.cjs", brokers.join()]);
    await app.printed(/^shipping 2 tea$/m);
    await app.printed(/"process orders"/);
    await app.stop();
    const output = `${clientOutput}\n${app.output}`;
    const roundTrip = "send postage > process postage > send postage.reply > process postage.reply";
    assert.deepEqual(pathsOf(output), [
      "event > send orders > process orders",
      `rejected request > ${roundTrip}`,
      `request > ${roundTrip}`,
    ]);
    assert.doesNotMatch(output, /has no effect/);
  } finally {
    await app.stop();
  }
}

/** The path from a root to each leaf, so that a missing, detached or repeated span shows. */
function pathsOf(output: string): string[] {
  type Span = Record<"name" | "traceId" | "spanId" | "parentId", string>;
  const spans = Array.from(output.matchAll(/^span (.*)$/gm), ([, json]) => JSON.parse(json!) as Span);
  const parentOf = (child: Span) =>
    spans.find(({ traceId, spanId }) => traceId === child.traceId && spanId === child.parentId);
  const pathOf = (span: Span | undefined): string[] => (span ? [...pathOf(parentOf(span)), span.name] : []);
  const parents = new Set(spans.map(parentOf));
  return spans
    .filter((span) => !parents.has(span))
    .map((leaf) => pathOf(leaf).join(" > "))
    .sort();
}
