import { argumentsOf, check, describeUnless, isBrief } from "../../support/suites";
import { findChromium, Tester } from "../console-test/browser";
import { type Collector, startCollector } from "./collector";
import { ALL_LIBRARIES, installClients, LIBRARIES } from "./application";
import { checkConsole } from "./console";
import { checkJoins, checkKill } from "./failover";
import { checkPowerLoss } from "./power-loss";
import { checkEmptyPool, checkScaling, SCENARIOS } from "./scaling";
import { type Node, Site } from "./site";
import { checkDeliveryByNewLeader, checkTraces } from "./traces";

const USAGE = `npm run verify -- gateways [--brief] [--only=PATTERN,…] [--shots FOLDER]

  --only=traces        whole traces with OpenTelemetry's instrumentations
  --only=scaling       2, 6 and 1 gateways with 100 clients; or one of ${SCENARIOS.join(", ")}
  --only=power         librdkafka leaves a gateway that stops responding, long before its timeout
  --only=failover      one of two gateways is killed under 40 clients of each of eight libraries; two gateways join at once
  --only=console       the console's pages; --shots saves screenshots in both themes`;

const { values } = argumentsOf(USAGE, { shots: { type: "string" } });
const missingClients = installClients();
const chromium = findChromium();

describeUnless(missingClients)("traces", () => {
  let site: Site;
  let collector: Collector;
  let readers: Node;
  beforeAll(async () => {
    process.env.OTEL_EXPORTER_OTLP_PROTOCOL = "http/protobuf";
    collector = await startCollector();
    site = new Site({ "moldau.otlp.endpoint": collector.url });
    await site.open();
    readers = await site.start("gateway", { "moldau.gateway.pool": "readers" });
  });
  afterAll(() => site.close());

  check("a new leader", () => checkDeliveryByNewLeader({ site, collector, readers }));
  for (const library of LIBRARIES)
    check(library, () => checkTraces(library, { site, collector, readers, seconds: isBrief ? 3 : 10 }));
});

describeUnless(missingClients)("scaling", () => {
  const site = new Site();
  beforeAll(() => site.open());
  afterAll(() => site.close());

  check("an empty pool", () => checkEmptyPool(site));
  for (const scenario of isBrief ? SCENARIOS.slice(0, 1) : SCENARIOS)
    check(scenario, () => checkScaling(site, scenario));
});

describeUnless(missingClients)("failover", () => {
  const site = new Site();
  beforeAll(() => site.open());
  afterAll(() => site.close());

  for (const library of isBrief ? (["aiokafka"] as const) : ALL_LIBRARIES)
    check(`a gateway is killed under ${library}`, () => checkKill(site, library));
  check("two gateways join at once", () => checkJoins(site));
});

describeUnless(missingClients)("power", () => {
  const site = new Site();
  beforeAll(() => site.open());
  afterAll(() => site.close());

  check("a gateway stops responding", () => checkPowerLoss(site));
});

describeUnless(chromium === undefined && "chromium is not on PATH")("console", () => {
  const site = new Site();
  beforeAll(() => site.open());
  afterAll(() => site.close());

  check("pages", async () => {
    const tester = await Tester.launch(chromium!, values.shots);
    await checkConsole(site, tester).finally(() => tester.close());
  });
});
