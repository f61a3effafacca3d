import { join } from "node:path";
import { formatProperties, type NodeId, parseProperties, type Uuid } from "@moldau/base";
import { type Disk, errnoOf, isMissing, makeDurableDirectory, readText, writeFile } from "@moldau/disk";

/** The data directory cannot be used. The message has the file and says what to do. The process exits with status 2. */
export class DataDirectoryError extends Error {
  override name = "DataDirectoryError";
}

const META_PROPERTIES = "meta.properties";

export interface ClusterIdentityOptions {
  disk: Disk;
  /** `metadata.log.dir` */
  directory: string;
  nodeId: NodeId;
  /** `moldau.cluster.id`; "" if it is not set. */
  configured: string;
}

/**
 * The cluster that this controller's directory belongs to. The cluster id in the metadata log is decisive. `meta.properties` repeats it,
 * so that a wrong directory is noticed before it is used, and for tools and people. The first active controller of a new cluster chooses
 * the id, unless formatting has.
 */
export class ClusterIdentity {
  private writing: Promise<void> | undefined;

  private constructor(
    private readonly options: ClusterIdentityOptions,
    /** The cluster id; "" while it is unknown. */
    public clusterId: string,
    /** Whether `meta.properties` existed at the start. */
    private readonly hadMetaProperties: boolean,
  ) {}

  /** @throws DataDirectoryError if the directory belongs to another cluster or node, or cannot be used */
  static async open(options: ClusterIdentityOptions): Promise<ClusterIdentity> {
    const { disk, directory, nodeId, configured } = options;
    const path = join(directory, META_PROPERTIES);
    try {
      await makeDurableDirectory(disk, directory);
    } catch (error) {
      throw new DataDirectoryError(
        `${directory}: cannot be used as metadata.log.dir (${(error as Error).message}). Choose a directory that this user may write to.`,
      );
    }
    const text = await readIfThere(disk, path);
    if (text === undefined) return new ClusterIdentity(options, configured, false);
    const meta = readMetaProperties(text);
    const clusterId = meta.get("cluster.id") ?? "";
    if (meta.get("version") !== "1" || clusterId === "") {
      throw new DataDirectoryError(
        `${path}: not a meta.properties of version 1 with a cluster.id. Restore it from a backup, or remove it if the directory is this cluster's.`,
      );
    }
    const owner = meta.get("node.id") ?? meta.get("broker.id");
    if (owner !== String(nodeId)) {
      throw new DataDirectoryError(
        `${path}: the directory belongs to node ${owner ?? "?"}, but this is node ${nodeId}. Use another metadata.log.dir, or node.id=${owner ?? "?"}.`,
      );
    }
    if (configured !== "" && configured !== clusterId) {
      throw new DataDirectoryError(
        `${path}: the directory belongs to cluster ${clusterId}, but moldau.cluster.id is ${configured}. Use another metadata.log.dir, or moldau.cluster.id=${clusterId}.`,
      );
    }
    return new ClusterIdentity(options, clusterId, true);
  }

  /**
   * Takes the cluster id from the log. Writes `meta.properties` if it does not exist, with the id of the quorum's directory, which Kafka's
   * tools read there.
   * @throws DataDirectoryError if the directory or the configuration has another cluster id
   */
  learn(clusterId: Uuid, directoryId: Uuid, onFailure: (error: Error) => void): void {
    const { disk, directory, nodeId } = this.options;
    if (this.clusterId !== "" && this.clusterId !== clusterId) {
      const source = this.hadMetaProperties ? join(directory, META_PROPERTIES) : "moldau.cluster.id";
      throw new DataDirectoryError(
        `${directory}: the metadata log belongs to cluster ${clusterId}, but ${source} specifies ${this.clusterId}. ` +
          `Use another metadata.log.dir, or correct ${source}.`,
      );
    }
    this.clusterId = clusterId;
    if (this.hadMetaProperties || this.writing !== undefined) return;
    this.writing = create(
      disk,
      directory,
      `${formatProperties([["cluster.id", clusterId]])}directory.id=${directoryId}\nnode.id=${nodeId}\nversion=1\n`,
    ).catch((error: unknown) => onFailure(error as Error));
  }

  /** Resolves when `meta.properties` is written, if that has begun. */
  async written(): Promise<void> {
    await this.writing;
  }
}

async function readIfThere(disk: Disk, path: string): Promise<string | undefined> {
  try {
    return await readText(disk, path);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw new DataDirectoryError(`${path}: cannot be read (${(error as Error).message}). Check owner and permissions.`);
  }
}

/** Does not replace an existing file, since a broker that shares the directory may have written it, with its own directory id. */
async function create(disk: Disk, directory: string, content: string): Promise<void> {
  const temporary = join(directory, `${META_PROPERTIES}.controller.tmp`);
  await writeFile(disk, temporary, Buffer.from(content), true);
  try {
    await disk.link(temporary, join(directory, META_PROPERTIES));
  } catch (error) {
    if (errnoOf(error) !== "EEXIST") throw error;
  } finally {
    await disk.unlink(temporary);
  }
}

function readMetaProperties(text: string): ReadonlyMap<string, string> {
  return new Map(parseProperties(text).map(({ key, value }) => [key, value.trimEnd()]));
}
