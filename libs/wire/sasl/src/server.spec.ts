import * as fc from "fast-check";
import {
  credentialOf,
  decoyCredential,
  mechanisms,
  oauthServer,
  plainServer,
  refused,
  type SaslServer,
  saltPassword,
  saslClient,
  type ScramAccount,
  type ScramMechanism,
  scramServer,
  type ServerStep,
} from "./index";
import { clientProof } from "./scram/scram-credential";

const salt = Buffer.from("W22ZaJ0SNY7soEsUEjb6gQ==", "base64");
const secret = Buffer.from("a secret");

function account(mechanism: ScramMechanism, user: string, password: string): ScramAccount {
  const credential = credentialOf(mechanism, saltPassword(mechanism, password, salt, 4096), salt, 4096);
  return { credential, account: { user } };
}

async function send(server: SaslServer, message: string): Promise<ServerStep & { text?: string }> {
  const step = await server.next(Buffer.from(message));
  return "challenge" in step ? { ...step, text: Buffer.from(step.challenge).toString() } : step;
}

/** Runs both sides against each other. */
async function login(server: SaslServer, client: ReturnType<typeof saslClient>): Promise<ServerStep> {
  let message: Uint8Array | undefined = client.first();
  for (;;) {
    const step: ServerStep = await server.next(message ?? Buffer.alloc(0));
    if (step.state === "refused") return step;
    message = client.next(step.challenge);
    if (step.state === "accepted") return step;
  }
}

describe("SCRAM", () => {
  const pencil = account("SCRAM-SHA-256", "user", "pencil");
  const serve = (found: ScramAccount = pencil) =>
    scramServer({ mechanism: "SCRAM-SHA-256", nonce: "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0", find: () => found });
  const nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  const final = `c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`;

  it("has the messages of RFC 7677", async () => {
    const server = serve();
    expect(await send(server, "n,,n=user,r=rOprNGfwEbeRWgbNEkqO")).toMatchObject({
      state: "continues",
      text: `r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`,
    });
    expect(await send(server, final)).toMatchObject({
      state: "accepted",
      text: "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=",
      account: { user: "user" },
    });
  });

  it.each([
    ["another password", final.replace("dHzb", "AAAA"), "wrong password"],
    ["a proof of another length", final.replace(/p=.*/, "p=AAAA"), "wrong password"],
    ["another nonce", final.replace("%hv", "%hw"), "the client's nonce does not match the one that the server sent"],
    [
      "its own nonce only",
      final.replace(/%[^,]*/, ""),
      "the client's nonce does not match the one that the server sent",
    ],
    ["a channel binding", final.replace("biws", "cD10bHMtdW5pcXVlLCw="), /channel binding/],
    ["something else", "hello", "the SCRAM-SHA-256 message is malformed"],
  ])("refuses %s", async (_what, message, reason) => {
    const server = serve();
    await send(server, "n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
    expect(await send(server, message)).toEqual({
      state: "refused",
      user: "user",
      reason: typeof reason === "string" ? reason : (expect.stringMatching(reason) as string),
    });
  });

  it.each([
    ["", /is malformed/],
    ["n=user,r=abc", /is malformed/],
    ["p=tls-unique,,n=user,r=abc", /is malformed/],
    ["n,,n=us=er,r=abc", /is malformed/],
    ["n,,n=user,r=", /is malformed/],
    [`n,,n=${"u".repeat(20_000)},r=abc`, /is malformed/],
    ["n,a=admin,n=user,r=abc", /another user's authorization identity/],
  ])("refuses the first message %j", async (message, reason) => {
    expect(await send(serve(), message)).toMatchObject({
      state: "refused",
      reason: expect.stringMatching(reason) as string,
    });
  });

  it("accepts the nonce of librdkafka before 2.6.1, which repeats its own part", async () => {
    // The proof covers the message as it was sent.
    const found = account("SCRAM-SHA-256", "user", "pencil");
    const server = scramServer({ mechanism: "SCRAM-SHA-256", nonce: "yours", find: () => found });
    const client = saslClient({ mechanism: "SCRAM-SHA-256", username: "user", password: "pencil" }, "mine");
    const first = await send(server, Buffer.from(client.first()).toString());
    const withoutProof = "c=biws,r=minemineyours";
    const salted = saltPassword("SCRAM-SHA-256", "pencil", salt, 4096);
    const proof = clientProof("SCRAM-SHA-256", salted, `n=user,r=mine,${first.text},${withoutProof}`);
    const last = await send(server, `${withoutProof},p=${Buffer.from(proof).toString("base64")}`);
    expect(last.state).toBe("accepted");
  });

  it("tells nobody whether a user exists", async () => {
    const like = pencil.credential;
    const unknown = (name: string): ScramAccount => ({
      credential: decoyCredential("SCRAM-SHA-256", name, secret, like),
      account: undefined,
    });
    const first = await send(serve(unknown("eve")), "n,,n=eve,r=abc");
    expect(first.text).toMatch(/^r=abc[^,]+,s=[A-Za-z0-9+/]{22}==,i=4096$/);
    // The same salt each time, another one for another name.
    expect(await send(serve(unknown("eve")), "n,,n=eve,r=abc")).toEqual(first);
    expect(await send(serve(unknown("eva")), "n,,n=eva,r=abc")).not.toEqual(first);
    const server = serve(unknown("eve"));
    await send(server, "n,,n=eve,r=rOprNGfwEbeRWgbNEkqO");
    expect(await send(server, final)).toEqual({ state: "refused", user: "eve", reason: "no such user" });
  });

  it("an unknown user's salt looks like those of Kafka's tools, if others do", () => {
    const like = { salt: Buffer.from("1qd4m0ogkc3uxk0ho4tkn5x7dp"), iterations: 8192 };
    const { salt: made, iterations } = decoyCredential("SCRAM-SHA-512", "eve", secret, like);
    expect(Buffer.from(made).toString()).toMatch(/^[0-9a-z]{26}$/);
    expect(iterations).toBe(8192);
  });

  it("passes on that a delegation token logs in, and ignores other extensions", async () => {
    const asked: [string, boolean][] = [];
    const ask = async (extensions: string) => {
      const find = (name: string, byDelegationToken: boolean) => {
        asked.push([name, byDelegationToken]);
        return pencil;
      };
      await send(scramServer({ mechanism: "SCRAM-SHA-256", nonce: "n", find }), `n,,n=a=2Cb=3D,r=abc${extensions}`);
    };
    for (const extensions of ["", ",tokenauth=true", ",other=1,tokenauth=true", ",other=tokenauth=true"]) {
      await ask(extensions);
    }
    expect(asked).toEqual([false, true, true, false].map((byToken) => ["a,b=", byToken]));
  });

  it("both sides agree, whatever the name and the password", async () => {
    const text = fc.string({ unit: "grapheme", minLength: 1, maxLength: 20 }).filter((name) => !name.includes("\0"));
    await fc.assert(
      fc.property(text, text, fc.constantFrom("SCRAM-SHA-256", "SCRAM-SHA-512"), async (user, password, mechanism) => {
        const found = account(mechanism, user, password);
        const server = scramServer({ mechanism, nonce: "server", find: (name) => (name === user ? found : pencil) });
        const client = saslClient({ mechanism, username: user, password }, "client");
        expect(await login(server, client)).toMatchObject({ state: "accepted", account: { user } });
      }),
      { seed: 1, numRuns: 30 },
    );
  });
});

describe("PLAIN", () => {
  const server = () => plainServer((user, password) => (password === `${user}'s` ? undefined : "wrong password"));

  it.each([
    ["\0a\0a's", { state: "accepted", account: { user: "a" } }],
    ["a\0a\0a's", { state: "accepted", account: { user: "a" } }],
    ["admin\0a\0a's", { state: "refused", user: "a" }],
    ["\0a\0b's", { state: "refused", user: "a", reason: "wrong password" }],
    ["\0a\0", { state: "refused", user: undefined }],
  ])("%j", async (message, step) => {
    expect(await send(server(), message)).toMatchObject(step);
  });

  it("refuses what is not UTF-8", async () => {
    expect(await server().next(Buffer.from("\0a\0\xe4", "latin1"))).toMatchObject({ state: "refused" });
  });
});

describe("OAUTHBEARER", () => {
  const server = () =>
    oauthServer((token) => Promise.resolve(token === "good" ? { user: "a", expiresAtMs: 1 } : refused("expired", "a")));
  const message = (token: string, header = "n,,") => `${header}\x01auth=Bearer ${token}\x01traceId=1\x01\x01`;

  it("accepts a token", async () => {
    const accepted = { state: "accepted", text: "", account: { user: "a", expiresAtMs: 1 } };
    expect(await send(server(), message("good"))).toMatchObject(accepted);
    expect(await send(server(), message("good", "n,a=a,"))).toMatchObject(accepted);
  });

  it("refuses in two rounds, and tells the client nothing", async () => {
    const begun = server();
    expect(await send(begun, message("bad"))).toMatchObject({
      state: "continues",
      text: '{"status":"invalid_token"}',
      refusal: { reason: "expired" },
    });
    expect(await send(begun, "\x01")).toEqual({ state: "refused", user: "a", reason: "expired" });
  });

  it("a refused client cannot go on with another token", async () => {
    const begun = server();
    await send(begun, message("bad"));
    expect(await send(begun, message("good"))).toMatchObject({ state: "refused" });
  });

  it.each([
    ["", /is malformed/],
    ["n,,\x01auth=Bearer good\x01", /is malformed/],
    ["n,,\x01auth=Basic good\x01\x01", /is malformed/],
    ["n,,\x01auth=Bearer good\x01auth=Bearer good\x01\x01", /is malformed/],
    ["n,,\x01host=a\x01\x01", /is malformed/],
    [`n,,\x01auth=Bearer good\x01${"a=b\x01".repeat(100)}\x01`, /is malformed/],
    [message("good", "n,a=b,"), /another user's authorization identity/],
  ])("refuses %j", async (text, reason) => {
    expect(await send(server(), text)).toMatchObject({
      state: "refused",
      reason: expect.stringMatching(reason) as string,
    });
  });
});

it("any bytes are refused, or answered, but never throw", async () => {
  const servers = (): SaslServer[] => [
    plainServer(() => "no"),
    oauthServer(() => Promise.resolve(refused("no"))),
    scramServer({ mechanism: "SCRAM-SHA-256", nonce: "n", find: () => account("SCRAM-SHA-256", "a", "b") }),
  ];
  const bytes = fc.oneof(
    fc.uint8Array({ maxLength: 300 }),
    fc
      .array(fc.constantFrom("n,,", "n=", "a", ",", "r=", "c=biws", "p=", "=", "\0", "\x01", "auth=Bearer "), {
        maxLength: 12,
      })
      .map((parts) => Buffer.from(parts.join(""))),
  );
  await fc.assert(
    fc.property(bytes, bytes, async (first, second) => {
      for (const server of servers()) {
        const step = await server.next(first);
        if (step.state === "continues") expect((await server.next(second)).state).toBe("refused");
        else expect(step.state).toBe("refused");
      }
    }),
    { seed: 2, numRuns: 500 },
  );
});

it("knows the mechanisms by their names", () => {
  expect(mechanisms).toEqual(["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"]);
});
