// The options of `moldau query`, and the plan that follows from them for each topic of the statement.
import { usageError } from "@moldau/admin-kit";

/** A range of record timestamps: `sinceMs` is inclusive, and `untilMs` is exclusive. An open end is infinite. */
export interface TimeRange {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface Progress {
  update(value: number): void;
  stop(): void;
}

export type StartProgress = (work: { what: string; total: number; unit: "records" | "percent" }) => Promise<Progress>;

export interface QueryOptions {
  readonly range: TimeRange;
  /** Topics to read as the latest value of each key. */
  readonly latest?: readonly string[];
  /** Each is `FORMAT` or `TOPIC=FORMAT`. */
  readonly valueFormat?: readonly string[];
  readonly keyFormat?: readonly string[];
  readonly skipsInvalid: boolean;
  readonly into?: string;
  readonly memoryMb: number;
  readonly tempDir?: string;
  readonly registry?: string;
  readonly startProgress: StartProgress;
}

const FORMATS = ["auto", "schema", "json", "text", "binary", "integer", "debezium", "connect"] as const;
export type Format = (typeof FORMATS)[number];

/** How one topic becomes a table. */
export interface TopicPlan {
  readonly topic: string;
  readonly range: TimeRange;
  readonly isLatest: boolean;
  readonly formats: { readonly key: Format; readonly value: Format };
  readonly skipsInvalid: boolean;
}

/** @throws CliError for an unknown format, and for an option that names none of `topics` */
export function planTopics(topics: readonly string[], options: QueryOptions): TopicPlan[] {
  const topicOf = (option: string, name: string): string => {
    const topic = topics.find((each) => each.toLowerCase() === name.toLowerCase());
    if (topic === undefined) throw usageError(`${option} names ${name}, but the statement reads no such topic`);
    return topic;
  };
  const formatsOf = (option: string, texts: readonly string[] = []) => {
    const chosen = new Map<string | undefined, Format>();
    for (const text of texts) {
      const at = text.indexOf("=");
      const format = FORMATS.find((each) => each === text.slice(at + 1));
      if (format === undefined) throw usageError(`${option} ${text}: the format must be one of ${FORMATS.join(", ")}`);
      chosen.set(at < 0 ? undefined : topicOf(option, text.slice(0, at)), format);
    }
    return (topic: string) => chosen.get(topic) ?? chosen.get(undefined) ?? "auto";
  };
  const latest = new Set(options.latest?.map((name) => topicOf("--latest", name)));
  const key = formatsOf("--key-format", options.keyFormat);
  const value = formatsOf("--value-format", options.valueFormat);
  const hasEvents = (topic: string) => value(topic) === "debezium";
  for (const topic of topics.filter(hasEvents)) latest.add(topic);
  return topics.map((topic) => ({
    topic,
    // A key's latest value may be of any age.
    range: latest.has(topic) ? { ...options.range, sinceMs: -Infinity } : options.range,
    isLatest: latest.has(topic),
    formats: { key: hasEvents(topic) && key(topic) === "auto" ? "connect" : key(topic), value: value(topic) },
    skipsInvalid: options.skipsInvalid,
  }));
}
