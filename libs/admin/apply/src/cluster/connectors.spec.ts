import { plan } from "../planner/plan";
import type { Fields, Resource } from "../planner/resource";
import { connectorDriver } from "./connectors";
import type { JsonApi } from "./json-api";

const SOURCE = { "connector.class": "io.debezium.connector.mysql.MySqlConnector", "topic.prefix": "shop" };
const SINK = { name: "shop-sink", "topics.regex": "shop\\..+", "delete.enabled": "true", "truncate.enabled": "true" };
const CAPTURE = { ...SOURCE, capture: "true", "skipped.operations": "t" };
const SKIPS_TRUNCATIONS = { "skipped.operations": "t" };
const ARCHIVE = { "delete.enabled": "false", "truncate.enabled": "false" };

interface Scene {
  readonly name?: string;
  /** The keys that the stored connectors have besides the usual ones. */
  readonly source?: Fields;
  readonly sink?: Fields;
  readonly declaredSink?: Fields;
}

const connector = (name: string, fields: Fields): Resource => ({
  type: "connector",
  name,
  fields,
  at: { file: "f", line: 1 },
});

/** Plans files that declare the source as a capture. */
async function conversionOf({ name = "shop-source", source, sink, declaredSink }: Scene) {
  const responses: Record<string, Fields> = {
    [`/connectors/${name}/config`]: { ...SOURCE, ...source },
    "/connectors/shop-sink/config": { ...SINK, ...sink },
  };
  const worker: JsonApi = {
    call: <T>(_method: string, path: string) => Promise.resolve(responses[path] as T),
    close: () => undefined,
  };
  const capture = connector(name, CAPTURE);
  const observed = await connectorDriver(() => worker, jest.fn()).read(name, capture);
  const { changes } = plan({
    declared: declaredSink ? [capture, connector("shop-sink", declaredSink)] : [capture],
    observed: new Map([[`connector ${name}`, observed!]]),
    ownerships: new Map(),
    owner: "default",
  });
  const { risks, obstacle, warning } = changes.find((change) => change.name === name)!;
  return { consents: risks.map(({ consent }) => consent), obstacle, warning };
}

describe("a connector that would become a capture", () => {
  it.each<Scene>([
    { name: "shop" },
    { source: { "skipped.operations": "none" } },
    { source: SKIPS_TRUNCATIONS, sink: ARCHIVE, declaredSink: ARCHIVE },
  ])("only causes a warning if no kept row is lost: %j", async (scene) => {
    const { consents, obstacle, warning } = await conversionOf(scene);
    expect([consents, obstacle]).toEqual([[], undefined]);
    expect(warning).toContain("becomes a capture");
  });

  it("needs consent if it has kept rows", async () => {
    expect(await conversionOf({ name: "shop", source: SKIPS_TRUNCATIONS })).toEqual({ consents: ["data-loss"] });
  });

  it.each<Scene>([
    { source: SKIPS_TRUNCATIONS },
    { source: { "topic.creation.default.retention.ms": "-1" } },
    { sink: { "truncate.enabled": "false" } },
    { sink: { "truncate.enabled": "false" }, declaredSink: SINK },
    { source: SKIPS_TRUNCATIONS, sink: ARCHIVE, declaredSink: SINK },
  ])("must be adopted if its copy has kept data: %j", async (scene) => {
    expect((await conversionOf(scene)).obstacle).toContain("moldau capture adopt shop-source");
  });

  it("is not reported if it is a capture already", async () => {
    expect(await conversionOf({ source: CAPTURE })).toEqual({ consents: [] });
  });
});
