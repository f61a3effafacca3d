import { randomBytes, timingSafeEqual } from "node:crypto";
import type { Socket } from "node:net";
import { createServer, type TLSSocket } from "node:tls";
import { Credentials, TlsError, type TlsSettings } from "@moldau/tls";
import { PostgresError, postgresErrorOf } from "./errors";
import type { PostgresHost } from "./host";
import { Connection } from "./session/connection";
import { Startup, STARTUP_MS } from "./session/startup";
import { ConnectionClosed } from "./wire/channel";

const SESSIONS_MAX = 500;
/** Higher than SESSIONS_MAX, so that cancel requests are still accepted when the limit of sessions is reached. */
const SOCKETS_MAX = 2 * SESSIONS_MAX;
const KEEP_ALIVE_MS = 60_000;

interface Encryption {
  encrypt(this: void, socket: Socket): Promise<Socket>;
  close(): void;
}

/** Speaks PostgreSQL's protocol on connections that were accepted elsewhere. */
export class PostgresServer {
  private readonly startups = new Set<Startup>();
  private readonly sessions = new Map<number, { readonly connection: Connection; readonly secret: Buffer }>();
  /** The size of the prepared statements and portals of all sessions. */
  private readonly kept = { bytes: 0 };
  private lastProcessId = 0;
  private isClosed = false;

  private constructor(
    private readonly host: PostgresHost,
    private readonly encryption: Encryption | undefined,
  ) {}

  /** Rejects with a TlsError. */
  static async open(host: PostgresHost): Promise<PostgresServer> {
    return new PostgresServer(host, host.tls && (await encryptionOf(host.tls, host)));
  }

  accept(socket: Socket): void {
    socket.on("error", () => undefined);
    if (this.isClosed || this.startups.size >= SOCKETS_MAX) return void socket.destroy();
    const startup = new Startup(socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS), this.encryption?.encrypt);
    this.startups.add(startup);
    socket.once("close", () => this.startups.delete(startup));
    const late = setTimeout(() => socket.destroy(), STARTUP_MS).unref();
    void this.serve(startup, () => clearTimeout(late))
      .then(
        () => startup.channel.close(),
        (error: unknown) => (error instanceof ConnectionClosed ? socket.destroy() : startup.fail(this.errorOf(error))),
      )
      .finally(() => clearTimeout(late));
  }

  close(): void {
    this.isClosed = true;
    for (const startup of this.startups)
      startup.fail(new PostgresError("admin_shutdown", "The server is shutting down."));
    this.encryption?.close();
  }

  private async serve(startup: Startup, onStarted: () => void): Promise<void> {
    const greeting = await startup.greeting();
    if (greeting.kind === "cancel") {
      const session = this.sessions.get(greeting.processId);
      if (session && timingSafeEqual(session.secret, greeting.secret)) session.connection.cancel();
      return;
    }
    const { parameters } = greeting;
    const user = parameters.get("user");
    if (!user) throw new PostgresError("invalid_authorization_specification", "The startup message names no user.");
    const identity = await startup.authenticate(user, this.host.authenticator);
    if (this.sessions.size >= SESSIONS_MAX)
      throw new PostgresError("too_many_connections", `This server has ${SESSIONS_MAX} sessions, which is its limit.`);
    onStarted();
    this.lastProcessId = (this.lastProcessId % (2 ** 31 - 1)) + 1;
    const [processId, secret] = [this.lastProcessId, randomBytes(4)];
    const { host, kept, errorOf } = this;
    // A token names its own user.
    const name = host.authenticator.required ? identity.caller.principal.replace(/^User:/, "") : user;
    const client = { ...identity, user: name, processId, database: parameters.get("database") || user };
    const connection = new Connection(startup.channel, { host, client, kept, errorOf });
    this.sessions.set(processId, { connection, secret });
    try {
      await connection.run(parameters, secret);
    } finally {
      this.sessions.delete(processId);
    }
  }

  private readonly errorOf = (error: unknown): PostgresError => {
    const known = postgresErrorOf(error, this.host.httpErrorOf);
    if (known) return known;
    this.host.log("error", `a PostgreSQL session has failed: ${error instanceof Error ? error.stack : String(error)}`);
    return new PostgresError("internal_error", "Internal error; the server's log has the details.");
  };
}

async function encryptionOf(tls: TlsSettings, { log }: PostgresHost): Promise<Encryption> {
  if (tls.keystore === undefined) throw new TlsError("TLS needs a certificate; set ssl.keystore.location");
  const credentials = await Credentials.load(tls, { onProblem: ({ message }) => log("warn", message) });
  return {
    encrypt: (socket) =>
      new Promise((resolve, reject) => {
        // Only a `tls.Server` verifies client certificates. Each connection gets its own, so that its events concern this socket
        // alone.
        const server = createServer({
          requestCert: tls.clientAuth !== "none",
          rejectUnauthorized: tls.clientAuth !== "requested",
          ...credentials.contextOptions,
        });
        const fail = (): void => reject(new ConnectionClosed());
        server.once("secureConnection", (secure: TLSSocket) => resolve(secure.on("error", () => undefined)));
        server.once("tlsClientError", fail).emit("connection", socket.once("close", fail));
        if (tls.clientAuth !== "none") credentials.connections.add(socket);
      }),
    close: () => credentials.close(),
  };
}
