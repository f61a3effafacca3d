// The start of a connection: TLS, the startup message or a request to cancel, and the password.
import type { Socket } from "node:net";
import type { Authenticator, Caller } from "@moldau/services-kit";
import { PostgresError } from "../errors";
import { Channel } from "../wire/channel";
import type { Fields } from "../wire/fields";
import { errorResponse, negotiateProtocolVersion, PASSWORD_REQUEST } from "../wire/messages";

const CANCEL_REQUEST = 80877102;
const TLS_REQUEST = 80877103;
const GSS_REQUEST = 80877104;
/** The size limit of a message before authentication. A token can be this long. */
const MESSAGE_BYTES_MAX = 16 * 1024;
export const STARTUP_MS = 30_000;
const JWT = /^eyJ[\w-]+\.[\w-]+\.[\w-]*$/;

export type Greeting =
  | { readonly kind: "cancel"; readonly processId: number; readonly secret: Buffer }
  | { readonly kind: "start"; readonly parameters: ReadonlyMap<string, string> };

export interface Identity {
  readonly caller: Caller;
  /** The credentials as an HTTP header, for the other servers of the service. */
  readonly authorization: string | undefined;
}

export class Startup {
  /** The channel is replaced when TLS begins. */
  channel: Channel;

  /** With `encrypt`, a session must use TLS. */
  constructor(
    private readonly socket: Socket,
    private readonly encrypt?: (socket: Socket) => Promise<Socket>,
  ) {
    this.channel = new Channel(socket);
  }

  /**
   * Reads the startup message or a cancel request. Before that, a client may ask once each for TLS and GSS, and gets "S" (yes)
   * or "N" (no).
   */
  async greeting(): Promise<Greeting> {
    for (const requests = new Set([TLS_REQUEST, GSS_REQUEST]); ;) {
      const fields = await this.channel.readUntyped(MESSAGE_BYTES_MAX).catch((error: unknown) => {
        throw error instanceof PostgresError ? otherProtocol() : error;
      });
      const code = fields.int32();
      // Most clients cancel without TLS.
      if (code === CANCEL_REQUEST) return { kind: "cancel", processId: fields.int32(), secret: fields.bytes(4) };
      if (!requests.delete(code)) return { kind: "start", parameters: this.parametersOf(code, fields) };
      if (code === GSS_REQUEST || !this.encrypt) this.channel.socket.write("N");
      else {
        this.channel.release();
        this.socket.write("S");
        this.channel = new Channel(await this.encrypt(this.socket));
      }
    }
  }

  /** The cluster verifies the password itself, so the server cannot offer SCRAM, which would hide it. */
  async authenticate(user: string, authenticator: Authenticator): Promise<Identity> {
    authenticator.checkConnection(this.channel.socket);
    const authorization = authenticator.required ? await this.authorizationOf(user) : undefined;
    const caller = await authenticator.authenticateHeader({ authorization, from: this.socket.remoteAddress ?? "" });
    return { caller, authorization };
  }

  fail(error: PostgresError): void {
    this.channel.send(errorResponse("FATAL", error));
    this.channel.close();
  }

  private async authorizationOf(user: string): Promise<string> {
    this.channel.send(PASSWORD_REQUEST);
    await this.channel.flush();
    const { type, fields } = await this.channel.read(MESSAGE_BYTES_MAX);
    if (type !== "p") throw new PostgresError("protocol_violation", "The server has expected a password.");
    const password = fields.string();
    if (password === "" || user.includes(":"))
      throw new PostgresError(
        "invalid_password",
        "Authenticate with the name and the password of a user of the cluster.",
      );
    return JWT.test(password) ? `Bearer ${password}` : `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;
  }

  private parametersOf(version: number, fields: Fields): Map<string, string> {
    // The upper half of the number is the major version, and the lower half the minor one.
    if (version >> 16 !== 3) throw otherProtocol();
    if (this.encrypt && this.channel.socket === this.socket)
      throw new PostgresError(
        "invalid_authorization_specification",
        "This server requires TLS. Connect with sslmode=verify-full.",
      );
    const parameters = new Map<string, string>();
    const extensions: string[] = [];
    for (let name = fields.string(); name !== ""; name = fields.string()) {
      const value = fields.string();
      if (name.startsWith("_pq_.")) extensions.push(name);
      else parameters.set(name, value);
    }
    if ((version & 0xffff) > 0 || extensions.length > 0) this.channel.send(negotiateProtocolVersion(extensions));
    return parameters;
  }
}

function otherProtocol(): PostgresError {
  return new PostgresError("protocol_violation", "This port has only version 3 of PostgreSQL's protocol.");
}

/** Tells a client why there is no server for it. Never rejects. */
export async function rejectConnection(socket: Socket, reason: string): Promise<void> {
  socket.on("error", () => undefined).setTimeout(STARTUP_MS, () => socket.destroy());
  const startup = new Startup(socket);
  await startup.greeting().catch(() => undefined);
  startup.fail(new PostgresError("cannot_connect_now", reason));
}
