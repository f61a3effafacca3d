// A cluster, a Connect worker and SQL servers, each in a process that can be killed, and the databases at both ends.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Admin, createAdmin } from "@moldau/client";
import { freePort, launcher, type LocalCluster, Program, startLocalCluster, until } from "../../../support/cluster";
import { type MoldauWorker, startMoldauWorker } from "../../../support/connect/moldau-worker";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { temporaryFolder } from "../../../support/suites";
import { ServerProcess } from "../deployment/server-process";

export interface Shape {
  /** A process and a certificate for each role, and two SQL servers. */
  readonly isSplit: boolean;
  /** The tables are written into the captured database. */
  readonly sharesDatabase: boolean;
}

export const WAIT = { timeoutMs: 90_000, intervalMs: 200 };

const NODES = { broker: ["1"], coordinator: ["101"], controller: ["201"], gateway: ["301"] };
const CLUSTER_KEYS = {
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 2,
  "transaction.state.log.num.partitions": 2,
  "log.cleaner.backoff.ms": 300,
};

export const urlOf = ({ user, password, host, port }: PostgresServer): string =>
  `postgresql://${user}:${password}@${host}:${port}/postgres`;

export class Site {
  source!: PostgresServer;
  target!: PostgresServer;
  worker!: MoldauWorker;
  admin!: Admin;
  readonly servers: ServerProcess[] = [];
  /** Of the last SQL server, for PostgreSQL's clients. */
  serverPort = 0;
  readonly folder = temporaryFolder("view-copies");
  cluster!: LocalCluster;
  private port = 0;

  constructor(readonly shape: Shape) {}

  /** Call `stop` even if it fails. */
  async start(): Promise<void> {
    const { isSplit, sharesDatabase } = this.shape;
    this.source = await PostgresServer.start();
    this.target = sharesDatabase ? this.source : await PostgresServer.start();
    this.port = await freePort();
    for (const [role, ids] of isSplit ? Object.entries(NODES) : [])
      await this.moldau(0, "cert", "node", ...ids, "--roles", role, "--dir", join(this.folder, "certificates"));
    await this.startCluster();
    const { bootstrap } = this.cluster;
    this.admin = createAdmin({ bootstrap });
    await this.startWorker();
    for (const name of isSplit ? ["first", "second"] : ["first"]) {
      const env = { KSQL_MOLDAU_POSTGRES_LISTENER: `127.0.0.1:${(this.serverPort = await freePort())}` };
      this.servers.push(await ServerProcess.start(bootstrap, join(this.folder, name), env));
    }
  }

  async stop(): Promise<void> {
    const { worker, cluster, source, target, admin } = this as Partial<Site>;
    await Promise.all([worker?.stop("SIGKILL"), ...this.servers.map(({ program }) => program.stop("SIGKILL"))]);
    await admin?.close();
    await cluster?.stop(this.shape.isSplit ? "SIGTERM" : "SIGKILL");
    for (const database of new Set([source, target])) await database?.stop();
  }

  /** Runs the command, and checks its exit status. */
  async moldau(status: number | "any", ...words: string[]): Promise<string> {
    const env = {
      ...process.env,
      MOLDAU_BOOTSTRAP: `127.0.0.1:${this.port}`,
      MOLDAU_CONNECT: (this.worker as MoldauWorker | undefined)?.url,
      MOLDAU_SQL_SERVER: this.servers.map(({ url }) => url).join(),
    };
    const program = Program.node([launcher, ...words], { env });
    const ended = await program.ended;
    if (status !== "any") assert.equal(ended, status, program.output);
    return program.output;
  }

  /** A statement fails while the servers elect a leader. */
  async sql(text: string): Promise<void> {
    let failure = "";
    const run = () =>
      this.servers[0]!.run(text).then(
        () => true,
        ({ message }: Error) => {
          assert.match((failure = message), /returned 5\d\d|fetch failed/);
          return false;
        },
      );
    await until(() => `${text} succeeds: ${failure}`, run, WAIT);
  }

  async killWorker(): Promise<void> {
    await this.worker.stop("SIGKILL");
    await this.startWorker(this.worker.port);
  }

  /** `moldau up` restarts a role by itself. */
  async killBroker(): Promise<void> {
    if (this.shape.isSplit) {
      process.kill(parseInt(readFileSync(join(this.cluster.data, "run", "broker-1.pid"), "utf8")), "SIGKILL");
      return;
    }
    await this.cluster.stop("SIGKILL");
    await this.startCluster();
  }

  private async startCluster(): Promise<void> {
    const { isSplit } = this.shape;
    const split = ["--split", "--brokers", "1", "--coordinators", "1", "--gateways", "1"];
    this.cluster = await startLocalCluster({
      port: this.port,
      adminPort: await freePort(),
      data: join(this.folder, "cluster"),
      args: ["--no-sql", "--no-rest", "--no-registry", "--no-connect", ...(isSplit ? split : [])],
      config: { ...CLUSTER_KEYS, ...(isSplit && { "moldau.cluster.certificates": join(this.folder, "certificates") }) },
    });
  }

  private async startWorker(port?: number): Promise<void> {
    this.worker = await startMoldauWorker({ bootstrap: this.cluster.bootstrap.join(), port });
  }
}
