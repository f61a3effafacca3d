// Generates the reference pages of the manual from the source.
//   npm run generate:manual             writes them
//   npm run generate:manual -- --check  exits with status 1 and lists outdated pages
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { definitionFiles, resourceSchema } from "@moldau/apply";
import { apiTable } from "./apis";
import { configurationPage, keysWithoutEffectPage } from "./configuration";
import { withKeys } from "./connector-keys";
import { root } from "./markdown";
import { metricsPage } from "./metrics";
import { performancePlot } from "./performance-plot";
import { problemsPage } from "./problems";
import { sqlFunctionsPage } from "./sql-functions";
import { serviceKeyTables } from "./service-keys";
import { testClusterDefinition } from "./test-cluster";
import { typeScriptPages } from "./typescript-api";

const folder = "docs/reference";

/** Replaces the lines between `<!-- name -->` and `<!-- /name -->` of a page. */
function withSection(page: string, name: string, section: string): string {
  const [begin, end] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
  const text = readFileSync(join(root, folder, page), "utf8");
  const [from, to] = [text.indexOf(begin), text.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`${folder}/${page} has no section ${begin} … ${end}`);
  return `${text.slice(0, from + begin.length)}\n\n${section}\n\n${text.slice(to)}`;
}

async function main(check: boolean): Promise<void> {
  // The command-line reference is made from this file, so it is written first and loaded afterwards.
  write({ "../../libs/testing/cluster-api/src/generated/testkit.ts": testClusterDefinition() }, check);
  const { cliPage } = await import("./cli.js");
  const pages = {
    ...typeScriptPages(),
    "performance.svg": performancePlot(),
    "cli.md": await cliPage(),
    "compatibility.md": withSection("compatibility.md", "apis", apiTable()),
    "configuration.md": configurationPage(),
    "keys-without-effect.md": keysWithoutEffectPage(),
    "resources.schema.json": resourceSchema(),
    ...Object.fromEntries(
      Object.entries(definitionFiles()).map(([name, text]) => [`../../deploy/helm/moldau/definitions/${name}`, text]),
    ),
    "metrics.md": metricsPage(),
    "problems.md": problemsPage(),
    "../sql/functions.md": sqlFunctionsPage(),
    ...Object.fromEntries(serviceKeyTables().map(([page, keys]) => [page, withSection(page, "keys", keys)])),
    ...Object.fromEntries(
      readdirSync(join(root, "docs/connect")).map((page) => [
        `../connect/${page}`,
        withKeys(readFileSync(join(root, "docs/connect", page), "utf8")),
      ]),
    ),
  };
  write(pages, check);
}

function write(pages: Readonly<Record<string, string>>, check: boolean): void {
  for (const [name, text] of Object.entries(pages)) {
    const file = join(root, folder, name);
    if (existsSync(file) && readFileSync(file, "utf8") === text) continue;
    if (check) {
      console.error(`${folder}/${name} is out of date; run npm run generate:manual`);
      process.exitCode = 1;
    } else writeFileSync(file, text);
  }
}

void main(process.argv.includes("--check"));
