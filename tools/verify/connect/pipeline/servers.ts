// The processes of the pipeline. Each one that is killed starts again on its data and its port.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, type LocalCluster, startLocalCluster } from "../../../support/cluster";
import { hasMinio, MinioServer } from "../../../support/minio/minio-server";
import { type MoldauWorker, startMoldauWorker } from "../../../support/connect/moldau-worker";
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { findOpenSearch, OpenSearchServer } from "../../../support/connect/opensearch-server";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";

export type Victim = "worker" | "broker" | "postgres" | "mysql" | "minio";

const WORKER_PROPERTIES = {
  "exactly.once.source.support": "enabled",
  "consumer.session.timeout.ms": 6_000,
  "consumer.heartbeat.interval.ms": 1_000,
  "task.restart.backoff.max.ms": 2_000,
};

export function missingProgram(): string | undefined {
  const found = {
    postgres: findPostgres(),
    mysqld: findMysql("mysql"),
    minio: hasMinio(),
    opensearch: findOpenSearch(),
  };
  return Object.entries(found).find(([, isFound]) => !isFound)?.[0];
}

export class Servers {
  postgres!: PostgresServer;
  mysql!: MysqlServer;
  minio!: MinioServer;
  search!: OpenSearchServer;
  cluster!: LocalCluster;
  worker!: MoldauWorker;
  private readonly data = mkdtempSync(join(tmpdir(), "moldau-pipeline-"));
  private brokerPort = 0;

  /** Call `stop` even if it fails. */
  async start(): Promise<void> {
    this.brokerPort = await freePort();
    const results = await Promise.allSettled([
      OpenSearchServer.start().then((server) => (this.search = server)),
      PostgresServer.start().then((server) => (this.postgres = server)),
      MysqlServer.start("mysql", ["--skip-log-bin"]).then((server) => (this.mysql = server)),
      MinioServer.start().then((server) => (this.minio = server)),
      this.startBroker().then(() => this.startWorker()),
    ]);
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  /** kill -9, and a new start. */
  async crash(victim: Victim): Promise<void> {
    switch (victim) {
      case "worker":
        await this.worker.stop("SIGKILL");
        return this.startWorker(this.worker.port);
      case "broker":
        await this.cluster.stop("SIGKILL");
        return this.startBroker();
      case "postgres":
      case "mysql":
      case "minio":
        await this[victim].kill();
        return this[victim].restart();
    }
  }

  async stop(): Promise<void> {
    const { worker, cluster, postgres, mysql, minio, search } = this as Partial<Servers>;
    await worker?.stop("SIGKILL");
    await Promise.all([cluster?.stop("SIGKILL"), postgres?.stop(), mysql?.stop(), minio?.stop(), search?.stop()]);
    rmSync(this.data, { recursive: true, force: true });
  }

  private async startBroker(): Promise<void> {
    const config = { "group.initial.rebalance.delay.ms": 0 };
    this.cluster = await startLocalCluster({ data: this.data, port: this.brokerPort, args: ["--no-connect"], config });
  }

  private async startWorker(port?: number): Promise<void> {
    const bootstrap = this.cluster.bootstrap.join();
    this.worker = await startMoldauWorker({ bootstrap, port, properties: WORKER_PROPERTIES });
    // The worker's warnings show how it recovers.
    this.worker.program.child.stderr!.pipe(process.stdout);
  }
}
