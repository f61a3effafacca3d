import crypto, { createHmac } from "node:crypto";
import { imageOf, type MetadataImage, record } from "@moldau/metadata";
import { credentialOf, saltPassword, saslClient, type ScramMechanism, scramServer } from "@moldau/sasl";
import { Accounts } from "./accounts";
import { PasswordHashing } from "./password-hashing";

const codes = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 } as const;

function account(name: string, mechanism: ScramMechanism, password: string, iterations = 4096) {
  const salt = Buffer.from(`salt of ${name}`);
  const { storedKey, serverKey } = credentialOf(
    mechanism,
    saltPassword(mechanism, password, salt, iterations),
    salt,
    iterations,
  );
  return record("UserScramCredentialRecord", {
    name,
    mechanism: codes[mechanism],
    salt,
    storedKey,
    serverKey,
    iterations,
  });
}

const token = record("DelegationTokenRecord", {
  owner: "User:carol",
  requester: "User:admin",
  renewers: [],
  issueTimestamp: 0,
  maxTimestamp: 100_000,
  expirationTimestamp: 50_000,
  tokenId: "token-1",
});
const known = [account("alice", "SCRAM-SHA-256", "secret"), account("bob", "SCRAM-SHA-512", "other", 8192), token];

function open(records: Parameters<typeof imageOf>[0] = known) {
  const state = { image: imageOf(records, { offset: 1, epoch: 1 }), nowMs: 10_000 };
  const hashed: string[] = [];
  const hashing = new PasswordHashing();
  const accounts = new Accounts({
    image: (): MetadataImage => state.image,
    tokenSecret: () => "the cluster's secret",
    nowMs: () => state.nowMs,
    hashing: {
      salt: (host, password, how) => {
        hashed.push(password);
        return hashing.salt(host, password, how);
      },
    },
  });
  const check = (user: string, password: string, configured: Record<string, string> = {}) =>
    accounts.checkPassword(user, password, new Map(Object.entries(configured)), "127.0.0.1");
  return { accounts, state, hashed, check };
}

describe("passwords", () => {
  it("are those of the SCRAM accounts", async () => {
    const { check } = open();
    expect(await check("alice", "secret")).toBeUndefined();
    expect(await check("bob", "other")).toBeUndefined();
    expect(await check("alice", "other")).toBe("wrong password");
    expect(await check("eve", "secret")).toBe("no such user");
  });

  it("or of the configuration", async () => {
    const { check } = open();
    expect(await check("dave", "d", { dave: "d" })).toBeUndefined();
    expect(await check("dave", "x", { dave: "d" })).toBe("wrong password");
    expect(await check("dave", "", { dave: "" })).toBeUndefined();
    expect(await check("eve", "", { dave: "d" })).toBe("no such user");
  });

  it("are hashed once, and a wrong one costs the same whoever it is for", async () => {
    const { check, hashed } = open();
    for (let i = 0; i < 3; i++) await check("alice", "secret");
    expect(hashed).toEqual(["secret"]);
    for (const user of ["alice", "eve", "dave"]) await check(user, "wrong", { dave: "d" });
    expect(hashed).toEqual(["secret", "wrong", "wrong", "wrong"]);
  });

  it("are forgotten when they change", async () => {
    const { check, state } = open();
    await check("alice", "secret");
    state.image = imageOf([account("alice", "SCRAM-SHA-256", "new")], { offset: 2, epoch: 1 });
    expect(await check("alice", "secret")).toBe("wrong password");
    expect(await check("alice", "new")).toBeUndefined();
    state.image = imageOf([], { offset: 3, epoch: 1 });
    expect(await check("alice", "new")).toBe("no such user");
  });
});

describe("a name that cannot log in", () => {
  it("looks like one that can", async () => {
    const { accounts } = open();
    const of = async (mechanism: ScramMechanism, name: string) => accounts.forScram(mechanism, name, false, "");
    const eve = await of("SCRAM-SHA-256", "eve");
    expect(eve.account).toBeUndefined();
    expect(eve.credential).toMatchObject({ iterations: 4096 });
    expect(eve.credential.salt).toHaveLength("salt of alice".length);
    expect(await of("SCRAM-SHA-256", "eve")).toEqual(eve);
    // An account for one mechanism has none for the other.
    expect(await of("SCRAM-SHA-512", "alice")).toMatchObject({ account: undefined, credential: { iterations: 8192 } });
  });

  it("looks the same at each gateway", async () => {
    const [one, another] = [open(), open()];
    const ask = async ({ accounts }: typeof one) => accounts.forScram("SCRAM-SHA-256", "eve", false, "");
    expect(await ask(one)).toEqual(await ask(another));
  });
});

it.each([
  ["alice", "wrong password"],
  ["bob", "the user has no SCRAM-SHA-256 credential"],
  ["eve", "no such user"],
])("a failed SCRAM authentication of %s has the reason: %s", async (username, reason) => {
  const { accounts } = open();
  const mechanism = "SCRAM-SHA-256";
  const server = scramServer({
    mechanism,
    nonce: "server",
    find: (name) => accounts.forScram(mechanism, name, false, ""),
  });
  const client = saslClient({ mechanism, username, password: "other" }, "client");
  const first = await server.next(client.first());
  if (first.state !== "continues") throw new Error("The first response reveals whether the user exists.");
  expect(await server.next(client.next(first.challenge)!)).toEqual({ state: "refused", user: username, reason });
});

describe("a delegation token", () => {
  const password = createHmac("sha512", "the cluster's secret").update("token-1").digest("base64");

  async function login({ accounts }: ReturnType<typeof open>, byDelegationToken = true) {
    const find = (name: string, byToken: boolean) => accounts.forScram("SCRAM-SHA-256", name, byToken, "");
    const server = scramServer({ mechanism: "SCRAM-SHA-256", nonce: "server", find });
    const account = { username: "token-1", password, byDelegationToken };
    const client = saslClient({ mechanism: "SCRAM-SHA-256", ...account }, "client");
    const first = await server.next(client.first());
    if (first.state !== "continues") return first;
    return server.next(client.next(first.challenge)!);
  }

  it("logs its owner in, until it expires", async () => {
    const opened = open();
    const entered = { user: "carol", byDelegationToken: true, expiresAtMs: 50_000 };
    expect(await login(opened)).toMatchObject({ state: "accepted", account: entered });
    expect(await login(opened)).toMatchObject({ state: "accepted" });
    expect(opened.hashed).toHaveLength(1);
    opened.state.nowMs = 50_000;
    expect(await login(opened)).toMatchObject({ state: "refused", reason: "no such delegation token" });
  });

  it("is no user", async () => {
    expect(await login(open(), false)).toMatchObject({ state: "refused", reason: "no such user" });
  });
});

it("wrong passwords are compared in constant time, as often for an unknown user as for a known one", async () => {
  const { accounts, check } = open();
  const compared = jest.spyOn(crypto, "timingSafeEqual");
  const byScram = async (user: string): Promise<void> => {
    const mechanism = "SCRAM-SHA-256";
    const find = (name: string) => accounts.forScram(mechanism, name, false, "127.0.0.1");
    const server = scramServer({ mechanism, nonce: "b", find });
    await server.next(Buffer.from(`n,,n=${user},r=a`));
    await server.next(Buffer.from(`c=biws,r=ab,p=${Buffer.alloc(32).toString("base64")}`));
  };
  const byPlain = (user: string) => check(user, "wrong", { dave: "configured" });
  try {
    for (const [login, each] of [[byScram, 1] as const, [byPlain, 2] as const]) {
      for (const user of ["alice", "dave", "nobody"]) {
        compared.mockClear();
        await login(user);
        expect([user, compared.mock.calls.length]).toEqual([user, each]);
      }
    }
  } finally {
    compared.mockRestore();
  }
});

it("whoever floods the queue of passwords leaves room for others", async () => {
  const hashing = new PasswordHashing();
  const how = { mechanism: "SCRAM-SHA-256", salt: Buffer.from("salt"), iterations: 1 } as const;
  const flood = Array.from({ length: 60 }, () => hashing.salt("a", "x", how));
  const outcomes = Promise.allSettled(flood);
  expect(await hashing.salt("b", "x", how)).toHaveLength(32);
  expect((await outcomes).filter(({ status }) => status === "rejected")).toHaveLength(10);
  expect(await hashing.salt("a", "x", how)).toHaveLength(32);
});
