import { createHash, randomUUID } from "node:crypto";
import { usesFormerDefault } from "@moldau/base";
import type { DatabaseMeaning, DataType } from "@moldau/rows";
import type {
  Catalog,
  Environment,
  FunctionRegistry,
  LogEntry,
  PlanContext,
  Properties,
  QueryDefinition,
  Source,
} from "@moldau/sql";
import type { Ports, RegistryPort } from "./ports";
import { rowSerde, type Warn } from "./row-serde";
import { tolerantSerde } from "./tolerant-serde";

/** What a statement is interpreted against. */
export interface Session {
  readonly catalog: Catalog;
  readonly ports: Ports;
  readonly functions: FunctionRegistry;
  readonly properties?: Properties | undefined;
  /** Whether a running server of the service would stop at a command of this version. */
  readonly hasOlderServers?: ((version: number) => Promise<boolean>) | undefined;
  /** Whether the service can still return to a release that would stop at a command of this version. */
  readonly allowsRollback?: ((version: number) => Promise<boolean>) | undefined;
  /** Whether a view of these sources can run in the shared graph. `topic` is the view's topic, if that exists. */
  readonly canShare?:
    | ((view: { select: string; sources: readonly Source[]; topic?: string | undefined }) => Promise<boolean>)
    | undefined;
  /** The statement reads the columns with these meanings as plain text or numbers. */
  readonly plainMeanings?: readonly DatabaseMeaning[] | undefined;
  /** The processing log. */
  readonly log?: ((entry: LogEntry) => void) | undefined;
  /** Receives the warnings about a statement while it is planned, possibly several times each. */
  readonly warn?: ((message: string) => void) | undefined;
}

type Dialect = QueryDefinition["dialect"];

const environment: Environment = {
  now: () => Date.now(),
  random: Math.random,
  uuid: randomUUID,
  digest: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  toBytes: (text, encoding) => Buffer.from(text, encoding),
  toText: (bytes, encoding) =>
    (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)).toString(encoding),
};

const WARNINGS_MAX = 20;

/** Logs each warning only once, because every later record of the topic may repeat it. */
function warnOnce(log: (entry: LogEntry) => void, topic: string): Warn {
  const logged = new Set<string>();
  return (message, details) => {
    if (logged.size >= WARNINGS_MAX || logged.has(message)) return;
    logged.add(message);
    log({ stage: "deserialization", message, topic, isKept: true, ...details });
  };
}

export function planContext(
  { functions, log, warn, properties = {} }: Pick<Session, "functions" | "log" | "warn" | "properties">,
  types: ReadonlyMap<string, DataType>,
  registry: RegistryPort | undefined,
  {
    isSourceTable = false,
    dialect,
    hasFormerMeanings,
  }: { isSourceTable?: boolean; dialect?: Dialect; hasFormerMeanings?: boolean } = {},
): PlanContext {
  return {
    functions,
    log,
    types,
    environment: {
      ...environment,
      isStandard: dialect === "standard",
      isStrict: dialect === "standard",
      hasFormerMeanings,
      hasFormerTexts: usesFormerDefault("standardTexts", process.env),
      keepsKsqlNulls: dialect !== "standard" && usesFormerDefault("nullInPullQueries", process.env),
      properties: new Map(Object.entries(properties)),
      warn,
      report: (message, details) => log?.({ stage: "processing", message, ...details, isKept: !details?.kind }),
    },
    serdeOf(source, role, columns, used, logWarning = log) {
      const onMisfit = logWarning && warnOnce(logWarning, source.topic);
      // The pull queries on a source table choose their columns later.
      const options = { source, role, columns, used: isSourceTable ? new Map<string, DataType>() : used };
      const report = (error: Error): void => {
        const message = `A row has NULL instead of an invalid value: ${error.message}`;
        if (isSourceTable) log?.({ stage: "deserialization", message, topic: source.topic, isKept: true });
      };
      return tolerantSerde({ ...options, onPartial: source.kind === "TABLE" ? report : undefined }, (read) =>
        rowSerde(source, role, read, registry, onMisfit),
      );
    },
  };
}

/** The dialect of new push and persistent queries. Undefined stands for ksqlDB's dialect. */
export function dialectOf({ properties }: Pick<Session, "properties">): Dialect {
  return properties?.["moldau.sql.dialect"] === "standard" ? "standard" : undefined;
}

export function contextOfView(session: Session, hasFormerMeanings: boolean): PlanContext {
  const { catalog, ports } = session;
  return planContext(session, catalog.types, ports.registry, { dialect: "standard", hasFormerMeanings });
}

/**
 * Without `dialect`, the context is for a query with ksqlDB's plan. Such a query keeps the semantics of release 0.5, because its
 * stored form cannot record later ones.
 */
export function contextOf(session: Session, dialect?: Dialect): PlanContext {
  const options = dialect ? { dialect } : { dialect: dialectOf(session), hasFormerMeanings: true };
  return planContext(session, session.catalog.types, session.ports.registry, options);
}
