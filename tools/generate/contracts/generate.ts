// Generates libs/wire/contracts/src/generated from the gRPC contracts in proto/: the messages and services with ts-proto, and codecs in two
// passes for the messages that are sent most.
//   npm run generate -- proto          writes them
//   npm run generate -- proto --check  exits with 1 and lists outdated files
import { createFileRegistry, fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { emitCodecs } from "./emit-codecs";

const root = join(__dirname, "../../..");
const committed = join(root, "libs/wire/contracts/src/generated");

function buf(...args: string[]): Buffer {
  return execFileSync(join(root, "node_modules/.bin/buf"), args, {
    cwd: join(root, "proto"),
    stdio: ["ignore", "pipe", "inherit"],
  });
}

function generate(folder: string): void {
  buf("generate", "--output", folder);
  const contracts = createFileRegistry(fromBinary(FileDescriptorSetSchema, buf("build", "--output", "-")));
  writeFileSync(join(folder, "two-pass-codecs.ts"), emitCodecs(contracts));
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)));
}

/** The committed files that differ from what is generated now, are missing, or are no longer generated. */
function outdated(): string[] {
  const fresh = mkdtempSync(join(tmpdir(), "moldau-contracts-"));
  try {
    generate(fresh);
    const differs = (name: string): boolean =>
      ![fresh, committed].every((folder) => existsSync(join(folder, name))) ||
      readFileSync(join(fresh, name), "utf8") !== readFileSync(join(committed, name), "utf8");
    return [...new Set([...filesIn(fresh), ...filesIn(committed)])].filter(differs);
  } finally {
    rmSync(fresh, { recursive: true });
  }
}

if (!process.argv.includes("--check")) generate(committed);
else {
  const files = outdated();
  if (files.length > 0) {
    console.error(`out of date in ${relative(root, committed)}: ${files.join(", ")}\nrun: npm run generate -- proto`);
    process.exitCode = 1;
  }
}
