import { OffsetState, type Properties, requireConfig, type SourceContext } from "@moldau/connect";
import type { CatalogColumn, TableDefinition } from "../catalog/tables";
import type { CatalogType, CatalogTypes } from "../catalog/types";
import type { PostgresConfig } from "../config";
import { createScope } from "../events/capture";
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
export function testScope(properties: Properties = {}): TaskScope & { warnings: string[] } {
  const config = testConfig(properties);
  const warnings: string[] = [];
  const log = { debug() {}, info() {}, warn: (line: string) => void warnings.push(line) };
  const context: Partial<SourceContext<PostgresConfig>> = {
    connectorName: "shop",
    config,
    properties,
    log,
    state: new OffsetState(),
  };
  return {
    warnings,
    ...createScope(context as SourceContext<PostgresConfig>, { version: 150_000, moneyScale: 2 }),
  };
}

export function testTypes(types: Record<number, Partial<CatalogType>>): CatalogTypes {
  const plain = { name: "", baseOid: 0, baseModifier: -1, elementOid: 0, delimiter: ",", labels: null };
  return new Map(Object.entries(types).map(([oid, type]) => [Number(oid), { ...plain, ...type }]));
}

/** The table `public.t`, whose first column is its key. By default, a column is an optional integer. */
export function testDefinition(...given: Partial<CatalogColumn>[]): TableDefinition {
  const plain = {
    name: "",
    typeOid: 23,
    typeModifier: -1,
    isRequired: false,
    defaultExpression: null,
    initialValues: null,
    isGenerated: false,
    cast: null,
  };
  const columns = given.map((column, index) => ({ ...plain, number: index + 1, ...column }));
  const key = [columns[0]!.name];
  const location = { namespace: "public", name: "t", isPartitioned: false, fileNumber: 1 };
  return {
    location,
    columns,
    unpublished: [],
    unsent: [],
    rowFilter: null,
    key,
    identity: key,
    isKeyDeferrable: false,
    isKeyUnpublished: false,
  };
}
