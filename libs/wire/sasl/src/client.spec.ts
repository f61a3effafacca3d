import crypto from "node:crypto";
import { credentialOf, saltPassword, saslClient } from "./index";
import { fits } from "./scram/scram-credential";

const text = (bytes: Uint8Array | undefined) => bytes && Buffer.from(bytes).toString();
const salt = "W22ZaJ0SNY7soEsUEjb6gQ==";

it("SCRAM-SHA-256 has the messages of RFC 7677", () => {
  const client = saslClient(
    { mechanism: "SCRAM-SHA-256", username: "user", password: "pencil" },
    "rOprNGfwEbeRWgbNEkqO",
  );
  expect(text(client.first())).toBe("n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
  const nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  expect(text(client.next(Buffer.from(`r=${nonce},s=${salt},i=4096`)))).toBe(
    `c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`,
  );
  expect(client.next(Buffer.from("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="))).toBeUndefined();
});

it("a prepared SCRAM client sends the same proof, and hashes no password on the event loop", async () => {
  const [prepared, plain] = [0, 1].map(() =>
    saslClient({ mechanism: "SCRAM-SHA-512", username: "a", password: "b" }, "client"),
  );
  const challenge = Buffer.from(`r=clientserver,s=${salt},i=4096`);
  const blocking = jest.spyOn(crypto, "pbkdf2Sync");
  await expect(prepared!.prepare!(Buffer.from(`r=clientserver,s=${salt},i=1000001`))).rejects.toThrow("iterations");
  await prepared!.prepare!(challenge);
  const proof = prepared!.next(challenge);
  expect(blocking).not.toHaveBeenCalled();
  expect(proof).toEqual(plain!.next(challenge));
  expect(blocking).toHaveBeenCalledTimes(1);
  blocking.mockRestore();
});

// The values were computed with Python's hashlib.
it("SCRAM-SHA-512 takes name and password as they are, and tells that they are a delegation token's", () => {
  const login = { username: "j,r=g", password: "pässwörd,=", byDelegationToken: true };
  const client = saslClient({ mechanism: "SCRAM-SHA-512", ...login }, "client");
  expect(text(client.first())).toBe("n,,n=j=2Cr=3Dg,r=client,tokenauth=true");
  expect(text(client.next(Buffer.from(`r=clientserver,s=${salt},i=4096`)))).toBe(
    "c=biws,r=clientserver,p=" +
      "+ePr9ZG345Y/NrBwb4PQVCG6Aq6xMkCuwdU1L5rkxupTM8bUkMrVBUm1EUyuRx2bDYp2n6LnOyiAEO1Und0nMg==",
  );
  const signature = "pkvjlgJbfrD+StZXsYec2xcMk5nJwM4+IRjZ8D3dUBn+gW2NfMYKqvkRk94xEwdyhb/Z3MxRQCz6ELqAMv4MSw==";
  expect(client.next(Buffer.from(`v=${signature}`))).toBeUndefined();
});

it("what is stored of a password is as Python computes it", () => {
  const salted = saltPassword("SCRAM-SHA-512", "pässwörd,=", Buffer.from(salt, "base64"), 4096);
  const credential = credentialOf("SCRAM-SHA-512", salted, Buffer.from(salt, "base64"), 4096);
  expect(Buffer.from(credential.storedKey).toString("base64")).toBe(
    "+KfqaGDIPOmc0hSiWLeOKkXpmgFNKXqM3VaKdG1QaomD1JTRU2j0T3XyzKTm4l0/4oSlxX2MMYCi+Mt+uSLDqA==",
  );
  expect(Buffer.from(credential.serverKey).toString("base64")).toBe(
    "F6929IDyLV64qethpRlAqMxcQ97IyZ7osRIvWDmkszdHeVXBMVYULNkP2GJC41eRBjtPtGp8e0sE3a71rFw37Q==",
  );
  expect(fits(credential, salted)).toBe(true);
  expect(fits(credential, salted.map((byte) => byte ^ 1))).toBe(false); // oxfmt-ignore
});

describe("a SCRAM client does not go on with", () => {
  const begin = () => {
    const client = saslClient({ mechanism: "SCRAM-SHA-256", username: "a", password: "b" }, "mine");
    client.first();
    return client;
  };

  it.each([
    ["too few iterations", `r=mineyours,s=${salt},i=1000`, /1000 iterations/],
    ["more iterations than it has time for", `r=mineyours,s=${salt},i=2000000000`, /2000000000 iterations/],
    ["a nonce that is not its own", `r=yours,s=${salt},i=4096`, /another exchange/],
    ["a nonce without the server's part", `r=mine,s=${salt},i=4096`, /another exchange/],
    ["another protocol", "HTTP/1.1 400 Bad Request", /SCRAM-SHA-256 response is malformed/],
  ])("%s", (_what, answer, reason) => {
    expect(() => begin().next(Buffer.from(answer))).toThrow(reason);
  });

  it.each([
    ["a refusal", "e=invalid-proof", /rejected the authentication: invalid-proof/],
    ["a server that cannot prove itself", "v=AAAA", /may be an impostor/],
    ["nothing", "", /may be an impostor/],
  ])("%s", (_what, answer, reason) => {
    const client = begin();
    client.next(Buffer.from(`r=mineyours,s=${salt},i=4096`));
    expect(() => client.next(Buffer.from(answer))).toThrow(reason);
  });
});

it("PLAIN is one message", () => {
  const client = saslClient({ mechanism: "PLAIN", username: "a", password: "b" }, "");
  expect(text(client.first())).toBe("\0a\0b");
  expect(client.next(Buffer.alloc(0))).toBeUndefined();
});

it("OAUTHBEARER has the messages of RFC 7628", () => {
  const client = saslClient({ mechanism: "OAUTHBEARER", token: "vF9dft4qmT", extensions: { host: "a" } }, "");
  expect(text(client.first())).toBe("n,,\x01auth=Bearer vF9dft4qmT\x01host=a\x01\x01");
  expect(client.next(Buffer.alloc(0))).toBeUndefined();
});

it("OAUTHBEARER acknowledges a refusal, and then reports it", () => {
  const client = saslClient({ mechanism: "OAUTHBEARER", token: "t" }, "");
  expect(client.next(Buffer.from('{"status":"invalid_token"}'))).toEqual(Uint8Array.of(1));
  expect(() => client.next(Buffer.alloc(0))).toThrow("the server rejected the token: invalid_token");
});

it.each([
  [{ mechanism: "PLAIN", username: "a" }, /username and a password/],
  [{ mechanism: "PLAIN", username: "a\0", password: "b" }, /NUL character/],
  [{ mechanism: "PLAIN", username: "a", password: "b", byDelegationToken: true }, /SCRAM/],
  [{ mechanism: "OAUTHBEARER" }, /needs a token/],
  [{ mechanism: "OAUTHBEARER", token: "a\x01host=b" }, /characters that are not allowed in a bearer token/],
  [{ mechanism: "OAUTHBEARER", token: "a", extensions: { auth: "b" } }, /"auth" cannot be sent/],
] as const)("%j cannot log in", (login, reason) => {
  expect(() => saslClient(login, "n")).toThrow(reason);
});
