// MinIO as the bucket of a cluster with tiered storage.
import { type ObjectStore, openObjectStore } from "@moldau/object-store";
import { launcher, type LocalCluster, type LocalClusterOptions, Program, startLocalCluster } from "../cluster";
import { hasMinio, MinioServer } from "./minio-server";

export const TIERED = { "remote.storage.enable": "true" };

/** A prefix of MinIO's bucket, or the URL of a directory. */
export class Bucket {
  readonly url: string;

  constructor(
    readonly minio: MinioServer,
    place: string | URL,
  ) {
    this.url = place instanceof URL ? place.href : `s3://${minio.bucket}/${place}`;
  }

  /** The arguments with which `moldau` uses this bucket. */
  get options(): string[] {
    const config = [
      "remote.log.storage.system.enable=true",
      `moldau.remote.storage.url=${this.url}`,
      "moldau.remote.storage.encryption.key=a key for tests only",
      "remote.log.manager.task.interval.ms=200",
    ];
    return config.flatMap((setting) => ["-o", setting]);
  }

  /** Runs `moldau` without the AWS settings of this machine. */
  moldau(args: readonly string[], env: Record<string, string> = {}): Program {
    return Program.node([launcher, ...args], { env: { PATH: process.env.PATH, ...this.minio.env, ...env } });
  }

  startCluster({
    env,
    args = [],
    ...options
  }: LocalClusterOptions & { env?: Record<string, string> } = {}): Promise<LocalCluster> {
    const withoutServices = ["--no-rest", "--no-sql", "--no-connect"];
    return startLocalCluster({
      ...options,
      args: [...this.options, ...withoutServices, ...args],
      launch: (all) => this.moldau(all, env),
    });
  }

  open(): Promise<ObjectStore> {
    return openObjectStore(this.url, { env: this.minio.env, checksum: "crc32c" });
  }

  async keys(prefix: string): Promise<string[]> {
    const store = await this.open();
    const keys: string[] = [];
    try {
      for await (const { key } of store.list(prefix)) keys.push(key);
      return keys;
    } finally {
      store.close();
    }
  }
}

/** Runs a program with a new MinIO, and ends the process. */
export function withMinio(suite: (minio: MinioServer) => Promise<void>): void {
  if (!hasMinio()) return console.log("SKIPPED: minio is not on PATH.");
  MinioServer.start()
    .then((minio) => suite(minio).finally(() => minio.stop()))
    .then(
      () => process.exit(),
      (error: unknown) => {
        console.error(error);
        process.exit(1);
      },
    );
}
