// The record of a ZooKeeper that a script starts in the broker's own container, as the modules of Testcontainers do. The image has no
// Java, so its zookeeper-server-start only creates a folder. Each version of the record is a file there.
import { randomUUID } from "node:crypto";
import { linkSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterRecord, EMPTY_RECORD } from "../decide/cluster-record";

export const EMBEDDED_FOLDER = "/dev/shm/zookeeper";

export class EmbeddedStore {
  constructor(private readonly folder = EMBEDDED_FOLDER) {}

  read() {
    const version = readdirSync(this.folder).filter((name) => /^\d+$/.test(name)).length;
    const text = version === 0 ? undefined : readFileSync(join(this.folder, String(version)), "utf8");
    return Promise.resolve({
      record: text === undefined ? EMPTY_RECORD : (JSON.parse(text) as ClusterRecord),
      kafkaIds: [],
      earlierCount: 0,
      isEmbedded: true,
      replace: (record: ClusterRecord) => Promise.resolve(this.create(version + 1, record)),
    });
  }

  /** A link appears with its whole content, and fails if another process has created the version. */
  private create(version: number, record: ClusterRecord): boolean {
    const draft = join(this.folder, `draft-${randomUUID()}`);
    writeFileSync(draft, JSON.stringify(record));
    try {
      linkSync(draft, join(this.folder, String(version)));
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
      throw error;
    } finally {
      rmSync(draft);
    }
  }
}
