// Random sequences of requests at a listener with logins, from clients that know no password. They may have seen the messages of a
// login with SCRAM. None gets in, and nothing but a closed connection comes of it.
import { apis, ApiKey, Reader, readResponseHeader, UNLIMITED, Writer, writeRequestHeader } from "@moldau/protocol";
import { credentialOf, plainServer, saltPassword, saslClient, scramServer } from "@moldau/sasl";
import { Login, type LoginRules } from "../../../libs/roles/gateway/src/logins/login";
import { CloseConnection } from "../../../libs/roles/gateway/src/requests/channel";
import { FrameRandom } from "./random";

const [username, password] = ["alice", "secret-of-alice"];
const mechanism = "SCRAM-SHA-256";
const salt = Buffer.from("salt");
const credential = credentialOf(mechanism, saltPassword(mechanism, password, salt, 4096), salt, 4096);

let connections = 0;
function connect(): Login {
  const nonce = `server${++connections}`;
  const rules: LoginRules = {
    mechanisms: ["PLAIN", mechanism],
    begin: (name) =>
      name === "PLAIN"
        ? plainServer((user, given) => (user === username && given === password ? undefined : "wrong password"))
        : scramServer({ mechanism, nonce, find: () => ({ credential, account: { user: username } }) }),
    maxSessionMs: () => 0,
    answerVersions: () => [Buffer.from("versions")],
    budgetOf: () => UNLIMITED,
    nowMs: () => 0,
    monotonicMs: () => 0,
  };
  return new Login(rules, { port: 1 }, "127.0.0.1");
}

function frame(apiKey: number, apiVersion: number, message: object): Uint8Array {
  const writer = new Writer();
  writeRequestHeader(writer, { apiKey, apiVersion, correlationId: 1, clientId: "c" });
  apis.get(apiKey)!.writeRequest(writer, message, apiVersion);
  return writer.toBytes();
}

const shakeHands = (name: string, version = 1) => frame(ApiKey.SaslHandshake, version, { mechanism: name });
const authenticate = (authBytes: Uint8Array) => frame(ApiKey.SaslAuthenticate, 2, { authBytes });
const metadata = frame(ApiKey.Metadata, 12, { topics: null });

/** The messages of a client that logs in with SCRAM, and whether it is in afterwards. */
async function goodLogin(): Promise<{ messages: Uint8Array[]; isIn: boolean }> {
  const login = connect();
  const client = saslClient({ mechanism, username, password }, "client");
  const messages: Uint8Array[] = [];
  await login.receive(shakeHands(mechanism));
  for (let message: Uint8Array | undefined = client.first(); message !== undefined;) {
    messages.push(message);
    const { answer } = await login.receive(authenticate(message));
    const reader = new Reader(Buffer.concat(answer as Uint8Array[]));
    readResponseHeader(reader, ApiKey.SaslAuthenticate, 2);
    const { authBytes } = apis.get(ApiKey.SaslAuthenticate)!.readResponse(reader, 2) as { authBytes: Uint8Array };
    message = client.next(Buffer.from(authBytes));
  }
  return { messages, isIn: login.admits(metadata) };
}

function damaged(bytes: Uint8Array, random: FrameRandom): Uint8Array {
  const copy = Buffer.from(bytes);
  if (copy.length > 0) copy[random.below(copy.length)] = random.below(256);
  return random.oneIn(4) ? copy.subarray(0, random.below(copy.length + 1)) : copy;
}

it("nobody gets in without a password", async () => {
  const { messages: seen, isIn } = await goodLogin();
  expect(isIn).toBe(true);
  const guesses = [
    "",
    "\0alice\0",
    "\0alice\0secret",
    "alice\0alice\0wrong",
    "n,,n=alice,r=x",
    "c=biws,r=x,p=AAAA",
    "\x01",
  ];
  const tokens = [...seen, ...guesses.map((text) => Buffer.from(text))];
  const outcomes = { answered: 0, closed: 0 };
  for (let sequence = 0; sequence < 3_000; sequence++) {
    const random = new FrameRandom(7, sequence);
    const login = connect();
    for (let step = 0; step < 6; step++) {
      const request = random.pick([
        () => frame(ApiKey.ApiVersions, 4, { clientSoftwareName: "a", clientSoftwareVersion: "1" }),
        () => shakeHands(random.pick(["PLAIN", mechanism, "GSSAPI", ""]), random.below(2)),
        () => shakeHands(mechanism),
        () => authenticate(random.pick(tokens)),
        () => authenticate(damaged(random.pick(tokens), random)),
        // After SaslHandshake 0, messages have no header.
        () => random.pick(tokens),
        () => metadata,
      ])();
      const sent = random.oneIn(5) ? damaged(request, random) : request;
      try {
        const { ends } = await login.receive(sent);
        outcomes.answered++;
        if (ends) break;
      } catch (error) {
        expect(error).toBeInstanceOf(CloseConnection);
        outcomes.closed++;
        break;
      } finally {
        expect(login.admits(metadata)).toBe(false);
      }
    }
  }
  expect(outcomes.answered).toBeGreaterThan(1_000);
  expect(outcomes.closed).toBeGreaterThan(300);
});
