import assert from "node:assert/strict";
import { prepareReference } from "../../support/apache-kafka/reference.mjs";
import { launcher } from "../../support/cluster";
import { argumentsOf, check, describeUnless, includesLong, isBrief, temporaryFolder } from "../../support/suites";
import { createCallers } from "./callers";
import { faultsOf, type Recorded, recordedOf, STRANGERS } from "./comparison";
import { configurations } from "./configurations";
import { measure, reserveSite, type Site } from "./measure";
import { nodeProbeNames } from "./node-probes";
import { record, recordedResult } from "./recording";
import { apacheKafka, moldau } from "./systems";

const { values, positionals } = argumentsOf(
  `npm run verify -- listeners [CONFIGURATION...] [--brief] [--record] [--moldau FILE]

  --brief        runs only Moldau, and a few configurations unless some are named
  --record       runs only Apache Kafka, and stores its results
  --moldau FILE  the command of another build, such as an earlier release

Configurations:
  ${Object.keys(configurations).join("\n  ")}`,
  { record: { type: "boolean" }, moldau: { type: "string", default: launcher } },
  Object.keys(configurations),
);

const names =
  positionals.length > 0
    ? positionals
    : Object.keys(configurations).filter((name) => includesLong || configurations[name]!.isBrief);

/** Both systems get the same ports and folders, so that their files are equal. */
const sites = new Map<string, Site>();

beforeAll(async () => {
  const [callers, folder] = [await createCallers(), temporaryFolder("listeners").replaceAll("\\", "/")];
  for (const name of names) sites.set(name, await reserveSite(configurations[name]!, callers, `${folder}/${name}`));
});

if (!isBrief) {
  describeUnless(prepareReference(console.log))("Apache Kafka", () => {
    for (const name of names) {
      check(name, async () => {
        const result = recordedOf(await measure(apacheKafka, sites.get(name)!));
        if (values.record) record(name, result);
        assert.deepEqual(result, recordedResult(name));
      });
    }
  });
}

if (!values.record) {
  describe("Moldau", () => {
    for (const name of names) {
      check(name, async () => {
        const kafka = recordedResult(name);
        const measured = await measure(moldau(values.moldau), sites.get(name)!);
        const faults = faultsOf({ kafka, moldau: measured });
        if (faults.length > 0) assert.fail(faults.join("\n"));
        // A single node need not admit others. In other clusters, Kafka requests must not hide a broken internal call.
        if (configurations[name]!.nodes.length > 1) {
          const proven = Object.values(measured.callers.node).flatMap((evidence) => Object.values(evidence).flat());
          expect(proven).toEqual(expect.arrayContaining(nodeProbeNames));
        }
        return `Kafka: ${summaryOf(kafka)}. Moldau: ${summaryOf(recordedOf(measured))}.`;
      });
    }
  });
}

function summaryOf({ callers, inClear }: Recorded): string {
  const counts = STRANGERS.map((caller) => `${caller} ${Object.values(callers[caller]).flat().length}`);
  return `capabilities of ${counts.join(", ")}; in clear at ${inClear.join(" and ") || "no listener"}`;
}
