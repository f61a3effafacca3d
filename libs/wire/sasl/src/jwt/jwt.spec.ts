import { constants, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { checkSignature, readKeySet } from "./key-set";
import { readToken, type SignedToken } from "./signed-token";
import { accountOfToken, type TokenRules } from "./token-claims";

const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString("base64url");
const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 });
const ec = generateKeyPairSync("ec", { namedCurve: "P-256" });

function token(header: object, claims: object, key: KeyObject = rsa.privateKey): string {
  const signed = `${encode(header)}.${encode(claims)}`;
  return `${signed}.${sign("sha256", Buffer.from(signed), { key, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}

const keySet = (...keys: object[]) => readKeySet(JSON.stringify({ keys }));
const keys = keySet(
  { ...rsa.publicKey.export({ format: "jwk" }), kid: "r", use: "sig", alg: "RS256" },
  { ...ec.publicKey.export({ format: "jwk" }), kid: "e" },
);

it("checks the signature of RFC 7515, appendix A.3", async () => {
  const example =
    "eyJhbGciOiJFUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ." +
    "DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q";
  const known = keySet({
    kty: "EC",
    crv: "P-256",
    x: "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
    y: "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0",
  });
  expect(await checkSignature(readToken(example) as SignedToken, known)).toBe("valid");
  expect(await checkSignature(readToken(example) as SignedToken, keys)).toBe("invalid");
});

it.each([
  ["the key that it names", token({ alg: "RS256", kid: "r" }, {}), "valid"],
  ["no key named", token({ alg: "ES256" }, {}, ec.privateKey), "valid"],
  ["another key named", token({ alg: "RS256", kid: "e" }, {}), "invalid"],
  ["an algorithm that the key may not be used with", token({ alg: "PS256", kid: "r" }, {}), "unknown key"],
  ["a new key", token({ alg: "RS256", kid: "new" }, {}), "unknown key"],
  ["changed claims", token({ alg: "RS256" }, {}).replace(/\..*\./, `.${encode({ sub: "admin" })}.`), "invalid"],
])("a token with %s", async (_what, text, result) => {
  expect(await checkSignature(readToken(text) as SignedToken, keys)).toBe(result);
});

it.each([
  ["", /not a signed/],
  ["a.b", /not a signed/],
  ["a.b.c", /not a JSON web token/],
  [`${encode({ alg: "none" })}.${encode({ sub: "a" })}.`, /not signed/],
  [`${encode({ alg: "HS256" })}.${encode({ sub: "a" })}.AAAA`, /none of RS256/],
  [`${encode({ alg: "nOnE" })}.${encode({ sub: "a" })}.AAAA`, /none of RS256/],
  [`${encode({ alg: "RS256", crit: ["b64"] })}.${encode({})}.AAAA`, /critical/],
])("refuses %j unseen", (text, reason) => {
  expect(readToken(text)).toMatch(reason);
});

it("a key set has bounds, and uses keys for signatures only", () => {
  const jwk = rsa.publicKey.export({ format: "jwk" });
  expect(keySet({ ...jwk, use: "enc" }, { kty: "oct", k: "AAAA" }, { kty: "new" })).toEqual([]);
  expect(keySet()).toEqual([]);
  expect(() => keySet(...Array<object>(101).fill(jwk))).toThrow(/101 keys; 100 are allowed/);
  expect(() => readKeySet("[]")).toThrow(/not a JSON web key set/);
  expect(() => readKeySet("null")).toThrow(/not a JSON web key set/);
  expect(keySet(null as never, jwk)).toHaveLength(1);
});

it("each algorithm verifies with its own kind of key, and with no other", async () => {
  const pairs = {
    rsa,
    p256: ec,
    p384: generateKeyPairSync("ec", { namedCurve: "P-384" }),
    p521: generateKeyPairSync("ec", { namedCurve: "P-521" }),
    ed25519: generateKeyPairSync("ed25519"),
    ed448: generateKeyPairSync("ed448"),
  };
  const pss = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  const valid: string[] = [];
  for (const alg of "RS256 RS384 RS512 PS256 PS384 PS512 ES256 ES384 ES512 EdDSA Ed25519 Ed448".split(" ")) {
    for (const [kind, { privateKey: key, publicKey }] of Object.entries(pairs)) {
      const signed = `${encode({ alg })}.${encode({})}`;
      const hash = kind.startsWith("ed") ? null : alg.startsWith("Ed") ? "sha256" : `sha${alg.slice(2)}`;
      const options = { key, dsaEncoding: "ieee-p1363" as const, ...(alg.startsWith("PS") && kind === "rsa" && pss) };
      const text = `${signed}.${sign(hash, Buffer.from(signed), options).toString("base64url")}`;
      const check = (each: string) =>
        checkSignature(readToken(each) as SignedToken, keySet(publicKey.export({ format: "jwk" })));
      if ((await check(text)) === "valid") valid.push(`${alg} ${kind}`);
      expect(await check(text.replace(/\..*\./, `.${encode({ sub: "admin" })}.`))).toBe("invalid");
    }
  }
  expect(valid).toEqual([
    ...["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"].map((alg) => `${alg} rsa`),
    ...["ES256 p256", "ES384 p384", "ES512 p521", "EdDSA ed25519", "EdDSA ed448", "Ed25519 ed25519", "Ed448 ed448"],
  ]);
});

it("a short RSA key checks nothing", async () => {
  const short = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const known = keySet(short.publicKey.export({ format: "jwk" }));
  expect(await checkSignature(readToken(token({ alg: "RS256" }, {}, short.privateKey)) as SignedToken, known)).toBe(
    "invalid",
  );
});

describe("claims", () => {
  const rules: TokenRules = { audiences: ["kafka"], issuer: "https://idp", skewMs: 30_000, subjectClaim: "sub" };
  const good = { sub: "alice", iss: "https://idp", aud: ["other", "kafka"], iat: 1000, nbf: 1000, exp: 2000 };
  const check = (claims: object, nowMs = 1_500_000, changed: Partial<TokenRules> = {}) =>
    accountOfToken({ claims: { ...good, ...claims } } as unknown as SignedToken, { ...rules, ...changed }, nowMs);

  it("say who it is, and until when", () => {
    expect(check({})).toEqual({ user: "alice", expiresAtMs: 2_000_000 });
    expect(check({ aud: "kafka", nbf: undefined })).toMatchObject({ user: "alice" });
    expect(check({ upn: "al" }, undefined, { subjectClaim: "upn" })).toMatchObject({ user: "al" });
    expect(check({ aud: "x", iss: "y" }, undefined, { audiences: "any", issuer: undefined })).toMatchObject({
      user: "alice",
    });
  });

  it("clocks may differ a little", () => {
    expect(check({}, 2_029_000)).toMatchObject({ user: "alice" });
    expect(check({}, 971_000)).toMatchObject({ user: "alice" });
  });

  it.each([
    [{}, 2_040_000, "the token expired 40 seconds ago"],
    [{}, 960_000, "the token is not valid yet: check the clocks"],
    [{ exp: undefined }, 1_500_000, "the token has a missing or invalid exp, iat or nbf claim"],
    [{ exp: "2000" }, 1_500_000, "the token has a missing or invalid exp, iat or nbf claim"],
    [{ iat: undefined }, 1_500_000, "the token has a missing or invalid exp, iat or nbf claim"],
    [{ iat: 3000 }, 1_500_000, "the token expires before it was issued"],
    [{ sub: " " }, 1_500_000, "the token has no claim sub with the user's name"],
    [{ iss: "https://else" }, 1_500_000, 'the token\'s issuer is "https://else" and not "https://idp"'],
    [{ aud: "else" }, 1_500_000, 'the token is for "else" and not for ["kafka"]'],
    [{ aud: undefined }, 1_500_000, 'the token is for nobody and not for ["kafka"]'],
  ])("%j at %d are refused", (claims, nowMs, reason) => {
    expect(check(claims, nowMs)).toMatchObject({ state: "refused", reason });
  });

  it("without an expected audience nothing is accepted", () => {
    expect(check({}, undefined, { audiences: [] })).toMatchObject({ state: "refused" });
  });
});
