// Generates parts of the manual from the source: docs/reference/configuration.md, and the table of APIs in docs/reference/compatibility.md.
//   npm run generate:manual             writes them
//   npm run generate:manual -- --check  exits with 1 and lists outdated pages
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { apiTable } from "./apis";
import { configurationPage } from "./configuration";

const docs = join(__dirname, "../../../docs");
const check = process.argv.includes("--check");
const stale: string[] = [];

function put(name: string, text: string): void {
  const file = join(docs, name);
  if (existsSync(file) && readFileSync(file, "utf8") === text) return;
  stale.push(`docs/${name}`);
  if (!check) writeFileSync(file, text);
}

/** Replaces the lines between `<!-- name -->` and `<!-- /name -->` of a page. */
function withSection(page: string, name: string, section: string): string {
  const [begin, end] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
  const text = readFileSync(join(docs, page), "utf8");
  const [from, to] = [text.indexOf(begin), text.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`docs/${page} has no section ${begin} … ${end}`);
  return `${text.slice(0, from + begin.length)}\n\n${section}\n\n${text.slice(to)}`;
}

put("reference/configuration.md", configurationPage());
put("reference/compatibility.md", withSection("reference/compatibility.md", "apis", apiTable()));
if (check && stale.length > 0) {
  console.error(`out of date: ${stale.join(", ")}\nrun: npm run generate:manual`);
  process.exitCode = 1;
}
