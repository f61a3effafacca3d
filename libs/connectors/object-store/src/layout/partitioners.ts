import { ConfigError, type SinkRecord } from "@moldau/connect";
import { DAY_MS, fixedZone, timeFormatter, ValueError, type Zone } from "@moldau/rows";
import { type PartitionerName, simpleName, type SinkConfig } from "../config";
import { checkedName, quoted, withFirstEncoded } from "./quote";
import { fieldText } from "./record-fields";

/** What Hive, Spark and DuckDB read as null. */
const NULL_PARTITION = "__HIVE_DEFAULT_PARTITION__";
const DAILY = "'year'=yyyy/'month'=MM/'day'=dd";
const HOUR_MS = 3_600_000;
const QUOTED_OR_LETTERS = /'[^']*'|([A-Za-z])\1*|[[\]#{}]/g;

export interface Partitioner {
  readonly usesTime: boolean;
  /** The folders of a record within the folder of its topic. @throws DataError */
  folderOf(record: SinkRecord, timeMs: number): string;
}

/**
 * Returns the partitioner of `partitioner.class`, which chooses the folder of each record.
 * @throws ConfigError
 */
export function partitionerOf(config: SinkConfig, zone: Zone): Partitioner {
  switch (simpleName(config["partitioner.class"]) as PartitionerName) {
    case "DefaultPartitioner":
      return { usesTime: false, folderOf: ({ partition }) => `partition=${partition}` };
    case "FieldPartitioner":
      return byFields(config["partition.field.name"]);
    case "DailyPartitioner":
      return byTime(DAILY, DAY_MS, zone);
    case "HourlyPartitioner":
      return byTime(`${DAILY}/'hour'=HH`, HOUR_MS, zone);
    case "TimeBasedPartitioner": {
      const { "path.format": pattern, "partition.duration.ms": durationMs, locale } = config;
      if (!pattern) throw new ConfigError("TimeBasedPartitioner needs path.format.", { key: "path.format" });
      if (durationMs < 1) {
        throw new ConfigError("TimeBasedPartitioner needs partition.duration.ms.", { key: "partition.duration.ms" });
      }
      try {
        return byTime(fromJoda(pattern, locale), durationMs, zone);
      } catch (cause) {
        if (!(cause instanceof ValueError)) throw cause;
        throw new ConfigError(`path.format is invalid: ${cause.message}.`, { key: "path.format", cause });
      }
    }
  }
}

function byFields(paths: readonly string[]): Partitioner {
  if (paths.length === 0 || paths.includes("")) {
    throw new ConfigError("FieldPartitioner needs partition.field.name.", { key: "partition.field.name" });
  }
  const fields = paths.map((path) => ({ path, prefix: `${quoted(path)}=` }));
  const valueOf = (text: string | null): string => {
    if (text === null) return NULL_PARTITION;
    return text === NULL_PARTITION ? withFirstEncoded(text) : quoted(text);
  };
  return {
    usesTime: false,
    folderOf: (record) =>
      fields.map(({ path, prefix }) => checkedName(prefix + valueOf(fieldText(record, path)))).join("/"),
  };
}

function byTime(pattern: string, durationMs: number, zone: Zone): Partitioner {
  const format = timeFormatter(pattern, "TIMESTAMP");
  const utc = fixedZone(0);
  const folderAt = (localMs: number): string => format(localMs, utc).split("/").filter(Boolean).join("/");
  const names = folderAt(0).split("/");
  if (names.some((name) => /^$|^\.\.?$|[\p{Cc}\\]/u.test(name))) {
    throw new ConfigError('path.format cannot produce a backslash, or a folder named "." or "..".', {
      key: "path.format",
    });
  }
  let last = { startMs: NaN, folder: "" };
  return {
    usesTime: true,
    folderOf(_record, timeMs) {
      const startMs = Math.floor((timeMs + zone.offsetMs(timeMs)) / durationMs) * durationMs;
      if (startMs !== last.startMs) last = { startMs, folder: folderAt(startMs) };
      return last.folder;
    },
  };
}

/** Translates a pattern of Joda-Time, in which `Y` is the calendar year, into one of java.time. */
function fromJoda(pattern: string, locale: string): string {
  const invalid = (problem: string) => new ConfigError(`path.format ${problem}.`, { key: "path.format" });
  if (pattern.split("'").length % 2 === 0) throw invalid("has a quote that is not closed");
  return pattern.replace(QUOTED_OR_LETTERS, (text, letter: string | undefined) => {
    if (text.startsWith("'")) return text;
    if (letter === undefined || !"YyMdDHhKkmsSEa".includes(letter)) {
      throw invalid(
        `does not support ${text[0]}. Use Y, M, d, D, H, h, m, s, S, E and a, and put other text in quotes`,
      );
    }
    const isMonthName = letter === "M" && text.length > 2;
    const isName = letter === "E" || letter === "a" || isMonthName;
    if (isName && !/^(en([-_].*)?|US|UK|)$/i.test(locale)) throw invalid(`has ${text}, which needs an English locale`);
    return text.replaceAll("Y", "y");
  });
}
