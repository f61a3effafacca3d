/**
 * Generates libs/wire/protocol/src/generated from libs/wire/protocol/schema: `npx tsx tools/generate/protocol/generate.ts`. A test compares the
 * result with the committed files.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { emitFile } from "./emit";
import { emitIndex } from "./emit-index";
import { readSchemas } from "../../../libs/wire/protocol/src/testing/schema";

const PROTOCOL = join(__dirname, "../../../libs/wire/protocol");

/** The text of every generated file, by name without folder. */
export function generate(schemaFolder = join(PROTOCOL, "schema")): Map<string, string> {
  const files = readSchemas(schemaFolder);
  const texts = new Map<string, string>();
  for (const file of files) texts.set(`${file.name}.ts`, emitFile(file));
  for (const [name, text] of emitIndex(files)) texts.set(name, text);
  return texts;
}

if (require.main === module) {
  const folder = join(PROTOCOL, "src", "generated");
  const texts = generate();
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) if (!texts.has(name)) rmSync(join(folder, name));
  for (const [name, text] of texts) writeFileSync(join(folder, name), text);
  console.log(`${texts.size} files written to libs/wire/protocol/src/generated`);
}
