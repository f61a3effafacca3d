import { type Properties, requireConfig, type SourceContext } from "@moldau/connect";
import type { CatalogType, CatalogTypes } from "../catalog/types";
import type { PostgresConfig } from "../config";
import { createCapture } from "../events/capture";
import type { TaskScope } from "../events/task-scope";
import { postgresConnector } from "../postgres-connector";

export function testConfig(properties: Properties = {}): PostgresConfig {
  const required = {
    "database.hostname": "localhost",
    "database.user": "u",
    "database.dbname": "shop",
    "topic.prefix": "shop",
  };
  return requireConfig(postgresConnector, { ...required, ...properties });
}

/** A scope without a server or a worker. It collects warnings. */
export async function testScope(properties: Properties = {}): Promise<TaskScope & { warnings: string[] }> {
  const config = testConfig(properties);
  const context = { config, properties } as SourceContext<PostgresConfig>;
  const warnings: string[] = [];
  return {
    context,
    config,
    moneyScale: 2,
    warnings,
    warnOnce: (line) => void warnings.push(line),
    ...(await createCapture(context)),
  };
}

export function testTypes(types: Record<number, Partial<CatalogType>>): CatalogTypes {
  const plain = { name: "", baseOid: 0, baseModifier: -1, elementOid: 0, delimiter: ",", labels: null };
  return new Map(Object.entries(types).map(([oid, type]) => [Number(oid), { ...plain, ...type }]));
}
