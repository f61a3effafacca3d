// A session is everything outside a statement that its planning depends on. The planner in @moldau/sql performs no I/O, so this
// file also builds its context from a session: the clock, random numbers, serdes, and the flags that select the semantics of
// expressions.
import { createHash, randomUUID } from "node:crypto";
import type { DataType } from "@moldau/rows";
import {
  type Catalog,
  DIALECT,
  type Environment,
  FailedExpression,
  FAILS_ON_EXPRESSION,
  type FunctionRegistry,
  type LogEntry,
  type PlanContext,
  type Properties,
  type QueryDefinition,
  querySemanticsOf,
  type Semantics,
  semanticsOf,
  type Source,
  type ViewPlan,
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
  /** Why a view cannot run in the graph that the views of a capture share, as a clause. `topic` is the view's topic, if it exists. */
  readonly obstacleToSharing?:
    | ((view: {
        plan: ViewPlan;
        sources: readonly Source[];
        topic?: string | undefined;
      }) => Promise<string | undefined>)
    | undefined;
  /** The processing log. */
  readonly log?: ((entry: LogEntry) => void) | undefined;
  /** Receives the warnings about a statement while it is planned, possibly several times each. */
  readonly warn?: ((message: string) => void) | undefined;
}

/**
 * "standard" gives expressions the results of PostgreSQL, and undefined those of ksqlDB. Stored queries record the dialect in
 * this form.
 */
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

interface PlanOptions {
  /**
   * Whether the query is that of CREATE SOURCE TABLE, which only keeps the rows of a topic in a store. Pull queries choose their
   * columns later, so it stores an invalid value as NULL instead of skipping the row.
   */
  isSourceTable?: boolean;
  dialect?: Dialect;
  /** Absent: the standard dialect follows PostgreSQL. */
  semantics?: Semantics;
}

/** Builds the planner's context. `types` are the user-defined types, by name. */
export function planContext(
  { functions, log, warn, properties = {} }: Pick<Session, "functions" | "log" | "warn" | "properties">,
  types: ReadonlyMap<string, DataType>,
  registry: RegistryPort | undefined,
  { isSourceTable = false, dialect, semantics }: PlanOptions = {},
): PlanContext {
  return {
    functions,
    log,
    types,
    environment: {
      ...environment,
      isStandard: dialect === "standard",
      isStrict: dialect === "standard",
      ...semantics,
      properties: new Map(Object.entries(properties)),
      warn,
      // `isKept` tells the processing log that the record was not skipped.
      report(message, details) {
        if (details?.isInexact && semantics?.stopsAtFailures && properties[FAILS_ON_EXPRESSION] !== "false")
          throw new FailedExpression(`${message} To accept that, run SET '${FAILS_ON_EXPRESSION}' = 'false';`);
        log?.({ stage: "processing", message, ...details, isKept: !details?.kind });
      },
    },
    serdeOf(source, role, columns, usedColumns, logWarning = log) {
      const onMisfit = logWarning && warnOnce(logWarning, source.topic);
      // Only an invalid value in a used column makes a record fail, and the query of a source table uses none.
      const options = { source, role, columns, used: isSourceTable ? new Map<string, DataType>() : usedColumns };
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

/** The dialect of new queries. Undefined stands for ksqlDB's dialect. */
export function dialectOf({ properties }: Pick<Session, "properties">): Dialect {
  return properties?.[DIALECT] === "ksql" ? undefined : "standard";
}

/** The session for a statement that replaces a query. It has the query's dialect, unless the user has chosen one. */
export function inDialectOf(replaced: Pick<QueryDefinition, "dialect"> | undefined, session: Session): Session {
  if (!replaced) return session;
  return { ...session, properties: { [DIALECT]: replaced.dialect ?? "ksql", ...session.properties } };
}

/**
 * The context of a new query. With `dialect`, it is a view or a pull query in the syntax of views, and follows PostgreSQL. Without
 * it, the query is one that ksqlDB could also plan. The session's properties then choose its dialect, and it has the semantics that
 * it will have when it is read from its command.
 */
export function contextOf(session: Session, dialect?: Dialect): PlanContext {
  const chosen = dialectOf(session);
  const options = dialect ? { dialect } : { dialect: chosen, semantics: semanticsOf(querySemanticsOf(chosen)) };
  return planContext(session, session.catalog.types, session.ports.registry, options);
}
