import { referenceVersion } from "../../support/apache-kafka/reference.mjs";
import { prepareJavaWorker } from "../../support/connect/java-worker";
import { argumentsOf, check, describeUnless, isBrief, temporaryFolder } from "../../support/suites";
import { checkConnect } from "./connect";
import { checkCopy } from "./copy";
import { checkCutover } from "./cutover";
import { checkFailover } from "./failover";
import { installPrograms, installSimpleClients } from "./programs";
import { checkSimpleClients } from "./simple-clients";
import { Site } from "./site";
import { checkStreams } from "./streams";

const CASES = {
  copy: checkCopy,
  cutover: checkCutover,
  failover: checkFailover,
  streams: checkStreams,
  simple: checkSimpleClients,
  connect: checkConnect,
};
const USAGE = `npm run verify -- mirror [-- CASE … OPTIONS]
Mirrors a secured Apache Kafka into separate, secured processes of Moldau, with Java's client, librdkafka and kafkajs.

  CASE        ${Object.keys(CASES).join(", ")}
  --brief     kills only one process in each case, and runs only cutover by default
  --verbose   shows each step`;

const { positionals } = argumentsOf(USAGE, { verbose: { type: "boolean" } }, Object.keys(CASES));
const chosen = positionals.length > 0 ? positionals : isBrief ? ["cutover"] : Object.keys(CASES);

const missing =
  installPrograms() ||
  (chosen.includes("simple") && installSimpleClients()) ||
  (chosen.includes("connect") && prepareJavaWorker());

describeUnless(missing)(`a mirror of Apache Kafka ${referenceVersion}`, () => {
  const site = new Site(temporaryFolder("mirror-test"));
  beforeAll(() => site.start());
  afterAll(() => site.stop());
  for (const [name, run] of Object.entries(CASES)) {
    if (chosen.includes(name)) check(name, () => site.withClients((clients) => run(site, clients)));
  }
});
