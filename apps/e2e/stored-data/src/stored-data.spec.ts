import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import * as client from "@moldau/client";
import { defaultTimeoutMs, eventually } from "@moldau/e2e-support";
import * as serdes from "@moldau/serdes";
import * as streams from "@moldau/streams";
import { asJson, extract, recordedMinors, reportPath } from "./testing/fixture-files";
import { OPENINGS } from "./testing/scenario";

const checkout = join(__dirname, "../../../..");
const libraries = { client: () => client, serdes: () => serdes, streams: () => streams };

jest.setTimeout(120_000);

describe.each(recordedMinors())("release 0.%i", (minor) => {
  const report = JSON.parse(readFileSync(reportPath(minor), "utf8"));

  it.each(OPENINGS.filter(({ since }) => minor >= since))("$title", async ({ run }) => {
    const folder = extract(minor);
    try {
      await run({ minor, folder, checkout, libraries }, (name, observe) =>
        // The other half is for stopping the cluster, so that a failure shows its difference.
        eventually(
          async () => expect({ [name]: asJson(await observe(report[name])) }).toEqual({ [name]: report[name] }),
          {
            timeoutMs: defaultTimeoutMs() / 2,
          },
        ),
      );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
