// A secured cluster with a process for each node. Beyond addresses, security and the bucket, it sets only the two keys for
// replication from the production checklist.
import { mkdirSync, rmSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { freePort, ServerNode } from "../../support/cluster";
import type { Machine, Result } from "./machine";

/** The last broker and the last gateway are spares. */
const IDS = { broker: [1, 2, 3, 4], coordinator: [5], controller: [6], gateway: [7, 8, 9] } as const;
export type Role = keyof typeof IDS;

export const CA = "certs/ca.crt";
export const KEYSTORE = "certs/server-localhost/keystore.pem";
export const ADMIN = { username: "admin", password: "admin-secret" };
/** This user has no ACLs. */
export const GUEST = { username: "guest", password: "guest-secret" };
/** This user administers a tenant. Each cluster has its password, but learns of its membership only from the shop. */
export const PARTNER = { username: "pia", password: "pia-secret" };
export type User = typeof ADMIN;

interface Node {
  readonly role: Role;
  readonly rpcPort: number;
  readonly adminPort: number;
  readonly clientPort: number | undefined;
  isMember: boolean;
}

export async function createCertificates(machine: Machine): Promise<void> {
  for (const [role, ids] of Object.entries(IDS))
    await machine.run(["moldau", "cert", "node", ...ids.map(String), "--roles", role]);
  await machine.run(["moldau", "cert", "server", "localhost", "127.0.0.1"]);
}

export class Cluster {
  private readonly nodes = new Map<number, Node>();

  private constructor(
    private readonly machine: Machine,
    readonly name: string,
  ) {}

  static async create(machine: Machine, name: string, users: readonly User[]): Promise<Cluster> {
    const cluster = new Cluster(machine, name);
    for (const role of Object.keys(IDS) as Role[]) {
      for (const [index, id] of IDS[role].entries()) {
        const clientPort = role === "gateway" ? await freePort([...IDS.broker, ...IDS.coordinator]) : undefined;
        const isMember = index === 0 || id !== IDS[role].at(-1);
        cluster.nodes.set(id, { role, rpcPort: await freePort(), adminPort: await freePort(), clientPort, isMember });
      }
    }
    for (const { username, password } of [ADMIN, GUEST, PARTNER, ...users])
      machine.write(`${name}/users/${username}`, password);
    mkdirSync(machine.path(name, "bucket"));
    await cluster.start();
    await machine.run(["moldau", "profile", "save", name, "--command-config", cluster.clientFile(ADMIN)]);
    await cluster.untilHealthy();
    return cluster;
  }

  get bootstrap(): string[] {
    return this.members("gateway").map((id) => `127.0.0.1:${this.nodes.get(id)!.clientPort}`);
  }

  /** With these, a command runs as this cluster's administrator. */
  get variables() {
    return { MOLDAU_PROFILE: this.name, MOLDAU_BOOTSTRAP: this.bootstrap.join() };
  }

  members(role?: Role): number[] {
    return [...this.nodes].flatMap(([id, node]) => (node.isMember && (role ?? node.role) === node.role ? id : []));
  }

  async start(): Promise<void> {
    await Promise.all(this.members().map((id) => this.startNode(id)));
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    await Promise.all(this.members().map((id) => this.stopNode(id, signal)));
  }

  async startNode(id: number): Promise<void> {
    const name = this.processName(id);
    await ServerNode.start({
      name,
      config: `${this.configOf(id).join("\n")}\n`,
      file: this.machine.path(this.name, `${id}.properties`),
      launch: (args) => this.machine.start(name, ["moldau", "server", "--strict", "--shared-config", ...args]),
    });
    this.machine.expectNoCrash();
  }

  stopNode(id: number, signal?: NodeJS.Signals): Promise<void> {
    return this.machine.stop(this.processName(id), signal);
  }

  async add(role: Role): Promise<void> {
    const id = IDS[role].find((each) => !this.nodes.get(each)!.isMember)!;
    await this.startNode(id);
    this.nodes.get(id)!.isMember = true;
    await this.untilHealthy();
  }

  async remove(id: number): Promise<void> {
    this.nodes.get(id)!.isMember = false;
    await this.stopNode(id);
    this.eraseDisk(id);
  }

  eraseDisk(id: number): void {
    rmSync(this.machine.path(this.name, `data-${id}`), { recursive: true, force: true });
  }

  async untilHealthy(): Promise<void> {
    await this.moldau("cluster", "health", "--wait", "240", "--node", this.members().join());
  }

  moldau(...args: string[]): Promise<string> {
    return this.machine.run(["moldau", ...args], { env: this.variables });
  }

  attempt(...args: string[]): Promise<Result> {
    return this.machine.attempt(["moldau", ...args], { env: this.variables });
  }

  clientOptions(user: User): ClientOptions {
    return {
      bootstrap: this.bootstrap,
      tls: { ca: this.machine.path(CA) },
      sasl: { mechanism: "SCRAM-SHA-512", ...user },
    };
  }

  async withAdmin<T>(use: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = createAdmin(this.clientOptions(ADMIN));
    return use(admin).finally(() => admin.close());
  }

  clientProperties({ username, password }: User): string[] {
    return [
      `bootstrap.servers=${this.bootstrap.join()}`,
      "security.protocol=SASL_SSL",
      "ssl.truststore.type=PEM",
      `ssl.truststore.location=${this.machine.path(CA)}`,
      "sasl.mechanism=SCRAM-SHA-512",
      `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${username}" password="${password}";`,
    ];
  }

  clientFile(user: User): string {
    return this.machine.write(`${this.name}/${user.username}.properties`, ...this.clientProperties(user));
  }

  /** The start of a command line. */
  kcat({ username, password }: User, mechanism = "SCRAM-SHA-512"): string[] {
    const sasl = [`sasl.mechanism=${mechanism}`, `sasl.username=${username}`, `sasl.password=${password}`];
    const keys = ["security.protocol=SASL_SSL", `ssl.ca.location=${CA}`, ...sasl];
    return ["kcat", "-b", this.bootstrap.join(), ...keys.flatMap((key) => ["-X", key])];
  }

  private processName(id: number): string {
    return `${this.name}-${this.nodes.get(id)!.role}-${id}`;
  }

  private configOf(id: number): string[] {
    const { role, rpcPort, adminPort, clientPort } = this.nodes.get(id)!;
    const voters = IDS.controller.map((each) => `${each}@127.0.0.1:${this.nodes.get(each)!.rpcPort}`);
    return [
      `node.id=${id}`,
      `process.roles=${role}`,
      `listeners=${clientPort ? `SASL_SSL://127.0.0.1:${clientPort},` : ""}RPC://127.0.0.1:${rpcPort}`,
      `moldau.admin.listener=127.0.0.1:${adminPort}`,
      `controller.quorum.voters=${voters.join()}`,
      "moldau.advertise=ports",
      `log.dirs=${this.machine.path(this.name, `data-${id}`)}`,
      `moldau.cluster.certificates=certs/node-${id}`,
      `moldau.controller.initial.users.dir=${this.name}/users`,
      `ssl.keystore.location=${KEYSTORE}`,
      "sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256",
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users=User:admin",
      "default.replication.factor=3",
      "min.insync.replicas=2",
      "remote.log.storage.system.enable=true",
      `moldau.remote.storage.url=${pathToFileURL(this.machine.path(this.name, "bucket")).href}`,
      "moldau.remote.storage.encryption.key=the-key-of-the-shop",
    ];
  }
}
