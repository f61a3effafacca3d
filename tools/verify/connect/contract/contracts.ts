import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Contract, ContractChecks, ContractRow, SinkContract } from "@moldau/connect";
import type { Store } from "../s3/checks";
import { filesIn } from "../s3/read-back";

export function describeContract(name: string, checks: ContractChecks): void {
  describe(`${name} contract`, () => {
    for (const [name, check] of Object.entries(checks)) test(name, check);
  });
}

export function rowsIn(jsonLines: string): ContractRow[] {
  return jsonLines
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as ContractRow);
}

/** For the sinks that write files. */
export function storeContract(store: () => Omit<Store, "sink">, outage?: Contract["outage"]): SinkContract {
  return {
    outage,
    badRecord: { value: null },
    open: async (name) => ({
      config: { ...store().config, "topics.dir": name, "format.class": "JsonFormat" },
      rows: async () =>
        filesIn(join(await store().fetch(name), name)).flatMap((file) => rowsIn(readFileSync(file, "utf8"))),
    }),
  };
}
