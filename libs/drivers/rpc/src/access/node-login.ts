// SASL between nodes. It precedes everything else on a connection, after the TLS handshake if there is one. Each message is a line.
//
//     caller:  LOGIN_MARK MECHANISM BASE64     the first message
//     server:  +BASE64                         a challenge, to which the caller responds with BASE64
//              =BASE64                         the last challenge: the caller is admitted
//              -REASON                         the caller is rejected
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { SaslClient } from "@moldau/sasl";
import { readLine } from "./greeting";
import type { Admission, PeerGate, PeerLogins, ProvenPeer } from "./listener-security";

/** The first byte of a login. Neither HTTP/2 nor TLS begins with it, and a request of Kafka would have a negative length. */
export const LOGIN_MARK = 0xb2;

/** As in Kafka, the caller does not learn whether its user exists. */
const WRONG_CREDENTIALS = "authentication failed; check the username and password in this node's sasl.jaas.config";

const encode = (bytes: Uint8Array): string => `${Buffer.from(bytes).toString("base64")}\n`;
const decode = (text: string): Buffer => Buffer.from(text, "base64");

/** Authenticates to a server. Resolves with the reason if it rejects this node. Rejects if it fails to prove its own identity. */
export async function logIn(socket: Socket, client: SaslClient): Promise<string | undefined> {
  socket.write(`${String.fromCharCode(LOGIN_MARK)}${client.mechanism} ${encode(client.first())}`, "latin1");
  for (;;) {
    const line = await readLine(socket);
    if (!/^[+=]/.test(line)) return line.slice(1);
    const challenge = decode(line.slice(1));
    await client.prepare?.(challenge);
    const response = client.next(challenge);
    if ((response === undefined) !== line.startsWith("=")) throw new Error("the peer has not completed the login");
    if (response === undefined) return undefined;
    socket.write(encode(response));
  }
}

/** Serves a login. Resolves with the admission of the peer, or with the reason for its rejection, after which the connection ends. */
export async function serveLogin(
  socket: Socket,
  peer: ProvenPeer,
  gate: PeerGate,
  logins: PeerLogins,
): Promise<Admission | string> {
  const reject = (reason: string, told = reason): string => {
    socket.end(`-${told.replaceAll("\n", " ")}\n`);
    return reason;
  };
  const [mechanism = "", first = ""] = (await readLine(socket)).slice(1).split(" ");
  const server = logins.begin(mechanism, peer.address);
  if (typeof server === "string") return reject(server);
  let step = await server.next(decode(first));
  while (step.state === "continues") {
    socket.write(`+${encode(step.challenge)}`);
    step = await server.next(decode(await readLine(socket)));
  }
  if (step.state === "refused") {
    await sleep(timerMs(logins.failureDelayMs));
    return reject(`${mechanism} authentication failed: ${step.reason}`, WRONG_CREDENTIALS);
  }
  const admission = gate.admission({ ...peer, login: { mechanism, account: step.account } });
  const refusal = admission();
  if (refusal !== undefined) return reject(refusal);
  socket.write(`=${encode(step.challenge)}`);
  return admission;
}
