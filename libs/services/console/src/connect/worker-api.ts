// The parts of Connect's REST API that the console uses.
import type { CapturedTableRow, ConnectorConfig, ConnectorError } from "@moldau/console-api";
import { refine } from "@moldau/validation";
import { text } from "../input";

export interface StatusEntry {
  state: string;
  worker_id: string | null;
  trace?: string;
}

export interface Status {
  name: string;
  type: string;
  connector: StatusEntry;
  tasks: (StatusEntry & { id: number })[];
  tables?: CapturedTableRow[];
}

export interface RecordError {
  message: string;
  timestamp: number;
  record?: { topic: string; partition?: number; offset?: number; source_offset?: string; excerpt?: string };
}

export interface Figures {
  records?: number;
  records_per_second?: number;
  lag_seconds?: number | null;
  dead_letters?: number;
  restarts?: number;
}

export interface Overview {
  status: Status;
  info: { config: ConnectorConfig };
  /** Undefined for Apache Kafka's workers, which report no statistics. */
  statistics?: (Figures & { last_error: RecordError | null; tasks: (Figures & { id: number })[] }) | undefined;
}

export interface Definition {
  name: string;
  type: string;
  required: boolean;
  default_value: string | null;
  importance: string;
  documentation: string | null;
  group: string | null;
}

export interface Validation {
  configs: {
    definition: Definition | null;
    value: { name: string; recommended_values: string[]; errors: string[]; warnings?: string[] };
  }[];
}

/** A name that becomes a segment of a path. The rejected ones would select another route, or cannot be encoded. */
export const segment = refine(text, (name) =>
  /^\.{0,2}$|\p{Cs}/u.test(name) ? { message: "must be a name other than . and .." } : undefined,
);

export function connectorErrorOf({ message, timestamp, record }: RecordError): ConnectorError {
  if (!record) return { message, atMs: timestamp };
  const { source_offset: sourceOffset, ...place } = record;
  return { message, atMs: timestamp, record: { ...place, sourceOffset } };
}
