// The worker's responses, and their text for people.
import { fields, table } from "@moldau/admin-kit";

export interface StatusEntry {
  readonly state: string;
  readonly worker_id: string | null;
  readonly trace?: string;
}

export interface TableStatus {
  readonly name: string;
  readonly state: string;
  readonly rows?: number;
  readonly detail?: string;
  readonly parents?: readonly string[];
}

export interface Status {
  readonly name: string;
  readonly type: string;
  readonly connector: StatusEntry;
  readonly tasks: readonly (StatusEntry & { readonly id: number })[];
  /** The tables of a change capture connector. */
  readonly tables?: readonly TableStatus[];
  readonly table_count?: number;
  /** The tables are those of a task with an earlier configuration. */
  readonly tables_outdated?: boolean;
}

export interface RecordError {
  readonly message: string;
  readonly timestamp: number;
  readonly record?: { topic: string; partition?: number; offset?: number; source_offset?: string; excerpt?: string };
}

interface Figures {
  readonly records?: number;
  readonly records_per_second?: number;
  readonly lag_seconds?: number | null;
  readonly restarts?: number;
  readonly dead_letters?: number;
}

export interface Overview {
  readonly status: Status;
  readonly info: { readonly config: Readonly<Record<string, string>> };
  /** Kafka's workers have none. */
  readonly statistics?: Figures & { readonly last_error: RecordError | null; readonly tasks: readonly Figures[] };
}

export interface Verification {
  readonly copy: string;
  readonly columns: readonly string[];
  readonly extraColumns?: Readonly<Record<"dropped" | "others", readonly string[]>> | undefined;
  /** The columns whose type is not the one that the copy would give them. */
  readonly otherTypes?: readonly Readonly<Record<"column" | "found" | "expected", string>>[] | undefined;
  readonly rows: Readonly<Record<"equal" | "changing" | "missing" | "extra" | "different", number>>;
  readonly differences: readonly { readonly kind: string; readonly key: string; readonly columns: readonly string[] }[];
  readonly repaired?: Readonly<Record<"written" | "deleted", number>>;
  readonly note?: string;
}

const rounded = (value: number | null | undefined): number | undefined =>
  typeof value === "number" ? Math.round(value * 10) / 10 : undefined;

/** Replaces control characters, because records and errors come from other systems and must not control the terminal. */
export const printable = (text: string): string => text.replace(/\p{Cc}/gu, " ");

/** Returns the failed connector or task, if any. Kafka shows a connector as RUNNING even if all its tasks have failed. */
export const failureOf = ({ connector, tasks }: Status): StatusEntry | undefined =>
  [connector, ...tasks].find(({ state }) => state === "FAILED");

export const stateText = (state: string): string => state.toLowerCase().replace("_", " ");

export const causeOf = ({ trace = "" }: StatusEntry): string => printable(trace.split("\n")[0]!);

/** A failed connection test that names no key is reported for `connector.class`, which is not its cause. */
export function problemText({ key, message }: { key: string; message: string }): string {
  return printable(key === "connector.class" || message.startsWith(`${key}:`) ? message : `${key}: ${message}`);
}

export function listText(connectors: readonly Overview[]): Promise<string> {
  const rows = connectors.map(({ status, statistics }) => [
    status.name,
    status.type,
    (failureOf(status) ?? status.connector).state,
    `${status.tasks.filter(({ state }) => state === "RUNNING").length}/${status.tasks.length}`,
    rounded(statistics?.lag_seconds),
    rounded(statistics?.records_per_second),
  ]);
  return table(["NAME", "TYPE", "STATE", "TASKS", "LAG-SECONDS", "RECORDS/S"], rows);
}

export async function showText({ status, info, statistics }: Overview): Promise<string> {
  const failure = failureOf(status);
  const summary = fields([
    ["Name", status.name],
    ["Type", status.type],
    ["State", failure ? `FAILED: ${causeOf(failure)}` : status.connector.state],
    ["Last error", statistics?.last_error ? errorText(statistics.last_error) : undefined],
  ]);
  const rows = status.tasks.map(({ id, state, worker_id }) => {
    const { records, records_per_second, lag_seconds, dead_letters, restarts } = statistics?.tasks[id] ?? {};
    return [
      id,
      state,
      worker_id ?? undefined,
      records,
      rounded(records_per_second),
      rounded(lag_seconds),
      dead_letters,
      restarts,
    ];
  });
  const head = ["TASK", "STATE", "WORKER", "RECORDS", "RECORDS/S", "LAG-SECONDS", "DEAD-LETTERS", "RESTARTS"];
  const config = Object.entries(info.config).map(([key, value]) => printable(`${key}=${value}`));
  const captured = status.tables ? [await tablesText(status.tables)] : [];
  return [summary, await table(head, rows), ...captured, config.sort().join("\n")].join("\n\n");
}

export function tablesText(tables: readonly TableStatus[]): Promise<string> {
  const rows = tables.map(({ name, state, rows, detail }) => [
    printable(name),
    stateText(state),
    rows,
    detail && printable(detail),
  ]);
  return table(["TABLE", "STATE", "ROWS-READ", "DETAIL"], rows);
}

export function errorText({ message, timestamp, record }: RecordError): string {
  const position = [record?.topic, record?.partition, record?.offset ?? record?.source_offset].filter(
    (part) => part !== undefined,
  );
  const where = record ? ` (record ${position.join("/")}${record.excerpt ? `: ${record.excerpt}` : ""})` : "";
  return printable(`${new Date(timestamp).toISOString()} ${message}${where}`);
}

/** Undefined unless the copy has a column that its source has dropped. */
export function droppedColumnsText({ extraColumns }: Pick<Verification, "extraColumns">): string | undefined {
  if (!extraColumns?.dropped.length) return undefined;
  return `The copy still has columns that the source has dropped: ${extraColumns.dropped.join(", ")}. The worker drops them, or opens an incident with the cause. To keep them, set the sink's exact.schema.enabled to false.`;
}

export function isEqual(verification: Verification): boolean {
  return verification.differences.length === 0 && droppedColumnsText(verification) === undefined;
}

export async function verificationText(
  { copy, columns, extraColumns, otherTypes = [], rows, differences, repaired, note }: Verification,
  { connector, name, sink }: { connector: string; name: string; sink: string | undefined },
): Promise<string> {
  const { equal, changing, missing, extra, different } = rows;
  const dropped = droppedColumnsText({ extraColumns });
  const summary = [
    ...(repaired ? [`Repaired rows: ${repaired.written} written, ${repaired.deleted} deleted.`] : []),
    `Compared ${name} with ${copy}, in the columns ${columns.join(", ") || "of the key"}.`,
    `Rows: ${equal} equal, ${different} different, ${missing} missing, ${extra} extra.`,
    ...(changing > 0 ? [`Rows that changed meanwhile, and were not compared: ${changing}.`] : []),
    ...(missing + different > 0 && !repaired
      ? [`To write the table's rows again, run: moldau connect snapshot ${connector} ${name}`]
      : []),
    ...(extra > 0 && !repaired ? ["A snapshot does not remove extra rows. Delete them from the copy."] : []),
    ...(differences.length > 0 && sink && !repaired
      ? [`To change only these rows, including the extra ones, run this command with --repair.`]
      : []),
    ...(extraColumns?.others.length ? [`Only the copy has these columns: ${extraColumns.others.join(", ")}.`] : []),
    ...otherTypes.map(
      ({ column, found, expected }) => `The copy's column ${column} is ${found} instead of ${expected}.`,
    ),
    ...(dropped ? [dropped] : []),
    ...(note ? [note] : []),
  ]
    .map(printable)
    .join("\n");
  if (differences.length === 0) return summary;
  const lines = differences.map(({ kind, key, columns }) => [kind, key, columns.join(", ")].map(printable));
  return `${await table(["ROW", "KEY", "COLUMNS"], lines)}\n\n${summary}`;
}
