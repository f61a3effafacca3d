// Bundled with the libraries of the release or of this checkout: main.ts store|reopen INSTALLATION. It prints its observations.
import { expectQueryToContinue } from "./sql";
import { observeStored, store } from "./stored";
import type { Observations } from "./user";

async function main(phase: string): Promise<Observations> {
  if (phase === "store") await store();
  const seen = await observeStored();
  if (phase === "reopen") await expectQueryToContinue();
  return seen;
}

void main(process.argv[2]!).then((seen) => process.stdout.write(JSON.stringify(seen), () => process.exit()));
