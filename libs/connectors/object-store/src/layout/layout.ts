// Where things are in a store:
//   TOPICS_DIR/TOPIC/FOLDERS/TOPIC+PARTITION+OFFSET.EXTENSION
//   TOPICS_DIR/_connect_commits/CONNECTOR/TOPIC/PARTITION.commit
//   TOPICS_DIR/_connect_commits/TOPIC.types
import { ConfigError, DataError, type SinkRecord, type TopicPartition } from "@moldau/connect";
import { isReservedOnWindows } from "@moldau/disk";
import { portableName } from "@moldau/object-store";
import { type Zone, zoneOf } from "@moldau/rows";
import type { SinkConfig } from "../config";
import { type Partitioner, partitionerOf } from "./partitioners";
import { STATE_FOLDER, topicFolder, withFirstEncoded } from "./quote";
import { type TimestampExtractor, timestampExtractorOf } from "./record-fields";

/** S3's keys have up to 1024 bytes, and the name of a file can have over 300. */
const FOLDER_BYTES_MAX = 700;

export interface Place {
  readonly folder: string;
  /** The record's time, by `timestamp.extractor`. Undefined if nothing depends on it. */
  readonly timeMs: number | undefined;
}

export class Layout {
  readonly zone: Zone;
  /** Contains the commit records of the connector, and ends with a slash. */
  readonly commitFolder: string;
  private readonly root: string;
  private readonly partitioner: Partitioner;
  private readonly extractor: TimestampExtractor | undefined;
  private last = { topic: "", partitionFolder: "", folder: "" };

  /** @throws ConfigError */
  constructor(
    private readonly config: SinkConfig,
    private readonly options: { readonly connectorName: string; readonly namesLastOffset?: boolean },
  ) {
    if (config["topics.dir"].includes("${")) {
      const message = "topics.dir cannot contain ${topic}. A folder for each topic is always added to it.";
      throw new ConfigError(message, { key: "topics.dir" });
    }
    this.zone = configuredZone(config.timezone);
    this.root = config["topics.dir"];
    this.commitFolder = `${joined(this.root, STATE_FOLDER, portableName(options.connectorName))}/`;
    this.partitioner = partitionerOf(config, this.zone);
    const needsTime = this.partitioner.usesTime || config["rotate.interval.ms"] > 0;
    this.extractor = needsTime ? timestampExtractorOf(config, this.zone) : undefined;
  }

  get isTimeBased(): boolean {
    return this.partitioner.usesTime;
  }

  /** @throws DataError */
  placeOf(record: SinkRecord, nowMs: number): Place {
    if (record.value === null) {
      return { folder: this.folderOf(record, this.config["tombstone.encoded.partition"]), timeMs: undefined };
    }
    const timeMs = this.extractor?.(record, nowMs);
    return { folder: this.folderOf(record, this.partitioner.folderOf(record, timeMs ?? nowMs)), timeMs };
  }

  /**
   * Returns the name of a file. The name has the topic that was read, because transforms can route equal offsets of two
   * topics to one folder.
   */
  fileName({ topic, partition }: TopicPartition, offsets: { readonly first: number; readonly last: number }): string {
    const width = this.config["filename.offset.zero.pad.width"];
    const named = this.options.namesLastOffset ? [offsets.first, offsets.last] : [offsets.first];
    const parts = [topic, partition, ...named.map((offset) => String(offset).padStart(width, "0"))];
    const name = parts.join(this.config["file.delim"]);
    return isReservedOnWindows(name) ? withFirstEncoded(name) : name;
  }

  commitKey({ topic, partition }: TopicPartition): string {
    return `${this.commitsOf(topic)}${partition}.commit`;
  }

  commitsOf(topic: string): string {
    return `${this.commitFolder}${portableName(topic)}/`;
  }

  /**
   * Returns the key of the topic's marker file (see folder-types.ts). That file describes the folder, so it outlasts the
   * connector's offsets.
   */
  typesKey(topic: string): string {
    return joined(this.root, STATE_FOLDER, `${portableName(topic)}.types`);
  }

  /** Returns undefined for a name that `placeOf` rejects. */
  topicFolderOf(topic: string): string | undefined {
    try {
      return `${joined(this.root, topicFolder(topic))}/`;
    } catch {
      return undefined;
    }
  }

  private folderOf({ topic }: SinkRecord, partitionFolder: string): string {
    if (topic !== this.last.topic || partitionFolder !== this.last.partitionFolder || this.last.folder === "") {
      const folder = joined(this.root, topicFolder(topic), partitionFolder);
      if (Buffer.byteLength(folder) > FOLDER_BYTES_MAX) {
        throw new DataError(`The path of the record's folder would have more than ${FOLDER_BYTES_MAX} bytes.`);
      }
      this.last = { topic, partitionFolder, folder };
    }
    return this.last.folder;
  }
}

function joined(...paths: string[]): string {
  return paths.join("/").split("/").filter(Boolean).join("/");
}

function configuredZone(id: string): Zone {
  try {
    return zoneOf(id || "UTC");
  } catch (cause) {
    throw new ConfigError(`${id} is not a time zone. Use a name such as UTC or Europe/Prague.`, {
      key: "timezone",
      cause,
    });
  }
}
