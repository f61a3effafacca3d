import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AwsConfig } from "../aws/aws-config";
import { MADE_UP_KEYS, s3Error, startMockS3 } from "../testing/mock-s3";
import { closeMockServers, type MockRequest, type MockResponse, startMockServer } from "../testing/mock-server";
import { resolveAllToLoopback, useScratchFolders } from "../testing/scratch";
import { instanceUrlOf, isInstanceRoleDisabled } from "./instance";

const scratch = useScratchFolders();
resolveAllToLoopback();
afterEach(closeMockServers);
const ownEnv = process.env;
afterEach(() => void (process.env = ownEnv));

const LATER = "2999-01-01T00:00:00Z";
const ROLES = "/latest/meta-data/iam/security-credentials/";
const keys = (heading: string, id: string) => `[${heading}]\naws_access_key_id = ${id}\naws_secret_access_key = s\n`;
const json = (value: object): MockResponse => ({ body: JSON.stringify(value) });
const roleJson = (id: string) => json({ AccessKeyId: id, SecretAccessKey: "s", Token: `t-${id}`, Expiration: LATER });
const signerOf = ({ headers }: MockRequest) => /Credential=([^/]+)/.exec(headers.authorization ?? "")?.[1];

/** STS, IAM Identity Center, a container's agent and the instance metadata service. Key ids tell how they were obtained. */
function issue(request: MockRequest): MockResponse {
  const { method, target, headers, body } = request;
  if (target === "/container") return roleJson(`container(${headers.authorization ?? ""})`);
  if (target === "/latest/api/token") return { status: method === "PUT" ? 200 : 405, body: "imds-token" };
  if (target === ROLES) return { body: "role\n" };
  if (target === `${ROLES}role`) return roleJson(`instance(${headers["x-aws-ec2-metadata-token"] ?? ""})`);
  if (target === "/token") {
    const { refreshToken } = JSON.parse(body.toString()) as { refreshToken: string };
    return json({ accessToken: `from-${refreshToken}`, refreshToken: "next", expiresIn: 3600 });
  }
  if (/^\/federation\/credentials\?(?=.*account_id=1)(?=.*role_name=a%2Bb)/.test(target)) {
    const accessKeyId = `sso(${headers["x-amz-sso_bearer_token"]})`;
    return json({
      roleCredentials: { accessKeyId, secretAccessKey: "s", sessionToken: "t", expiration: Date.parse(LATER) },
    });
  }
  const form = new URLSearchParams(body.toString());
  const [action, id] = [
    form.get("Action"),
    `${form.get("RoleArn")}(${form.get("WebIdentityToken") ?? signerOf(request)})`,
  ];
  const fields = `<AccessKeyId>${id}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>${LATER}</Expiration>`;
  return {
    body: `<${action}Response><${action}Result><Credentials>${fields}</Credentials></${action}Result></${action}Response>`,
  };
}

/** Every service that the chain can reach is a mock. */
async function scene(files: Record<string, string | Buffer> = {}) {
  const s3 = await startMockS3();
  const faults: (MockResponse | undefined)[] = [];
  const services = await startMockServer((request) => faults.shift() ?? issue(request));
  const HOME = scratch(files);
  const base = {
    HOME,
    AWS_LOGIN_CACHE_DIRECTORY: join(HOME, ".aws/login/cache"),
    AWS_ENDPOINT_URL: services.url,
    AWS_EC2_METADATA_SERVICE_ENDPOINT: services.url,
    AWS_METADATA_SERVICE_TIMEOUT: "86400",
  };
  const open = (env: Record<string, string> = {}, credentials?: string) => {
    // AWS's libraries read the process's environment, which is the store's in every program.
    process.env = { ...base, ...env };
    return s3.open({ env: process.env, credentials });
  };
  const signer = async (env?: Record<string, string>, credentials?: string) => {
    await (await open(env, credentials)).get("a");
    return signerOf(s3.requests.at(-1)!);
  };
  return { s3, services, faults, HOME, open, signer };
}

it("tries the sources in the order of AWS's SDKs", async () => {
  const { signer, services, HOME, s3 } = await scene({
    jwt: "jwt\n",
    pod: "pod\r\n",
    shared: keys("default", "profile"),
  });
  const steps: [Record<string, string>, string][] = [
    [{}, "instance(imds-token)"],
    [
      { AWS_CONTAINER_CREDENTIALS_FULL_URI: `${services.url}/container`, AWS_CONTAINER_AUTHORIZATION_TOKEN: "a" },
      "container(a)",
    ],
    [{ AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: join(HOME, "pod") }, "container(pod)"],
    [{ AWS_WEB_IDENTITY_TOKEN_FILE: join(HOME, "jwt"), AWS_ROLE_ARN: "web" }, "web(jwt)"],
    [{ AWS_SHARED_CREDENTIALS_FILE: "~/shared" }, "profile"],
    [{ ...MADE_UP_KEYS, AWS_PROFILE: "absent" }, "MADEUP"],
  ];
  const env = {};
  for (const [more, expected] of steps) expect(await signer(Object.assign(env, more))).toBe(expected);
  expect(s3.requests[0]!.headers["x-amz-security-token"]).toBe("t-instance(imds-token)");
});

it("uses only the credentials text if it is given", async () => {
  const { signer, services } = await scene();
  const text = keys("default", "sandbox") + keys("prod", "prod").replace("]", "]  # careful");
  expect(await signer(MADE_UP_KEYS, text)).toBe("sandbox");
  expect(await signer({ AWS_PROFILE: "prod" }, text)).toBe("prod");
  expect(await signer({ AWS_PROFILE: "any" }, "AWS_ACCESS_KEY_ID=plain\nAWS_SECRET_ACCESS_KEY=s")).toBe("plain");
  await expect(signer(MADE_UP_KEYS, keys("other", "other"))).rejects.toThrow("under [default]");
  expect(services.requests).toEqual([]);
});

it("keys in the credentials text take precedence over a role or a token in the config file", async () => {
  const config = "[default]\nrole_arn = admin\nsource_profile = base\naws_session_token = stale\n";
  const { signer, services, s3 } = await scene({ ".aws/config": config });
  expect(await signer({}, keys("default", "backup"))).toBe("backup");
  expect(s3.requests[0]!.headers["x-amz-security-token"]).toBeUndefined();
  expect(services.requests).toEqual([]);
  expect(await signer({}, keys("base", "base"))).toBe("admin(base)");
});

describe("a profile", () => {
  const sso = "sso_account_id = 1\nsso_role_name = a+b\n";
  const cacheOf = (name: string) => `.aws/sso/cache/${createHash("sha1").update(name).digest("hex")}.json`;
  const files = {
    ".aws/credentials": Buffer.from(`\ufeff${keys("base", "base")}${keys("own", "own")}`, "utf16le"),
    [cacheOf("team")]: JSON.stringify({
      accessToken: "old",
      expiresAt: "2020-01-01T00:00:00Z",
      refreshToken: "first",
      clientId: "c",
      clientSecret: "s",
    }),
    [cacheOf("https://valid")]: JSON.stringify({ accessToken: "cached", expiresAt: LATER }),
    [cacheOf("https://expired")]: JSON.stringify({ accessToken: "old", expiresAt: "2020-01-01T00:00:00Z" }),
    [`.aws/login/cache/${createHash("sha256").update("ada").digest("hex")}.json`]: JSON.stringify({
      accessToken: {
        accessKeyId: "console",
        secretAccessKey: "s",
        sessionToken: "t",
        accountId: "1",
        expiresAt: LATER,
      },
      clientId: "c",
      refreshToken: "r",
      dpopKey: "k",
    }),
    ".aws/config": Object.entries({
      one: "role_arn = one\nsource_profile = base",
      two: "role_arn = two\nsource_profile = one\nexternal_id = x\nduration_seconds = 900\nrole_session_name = me",
      own: "role_arn = role\nsource_profile = own",
      ec2: "role_arn = role\ncredential_source = Ec2InstanceMetadata",
      process: `credential_process = "${process.execPath}" -p "JSON.stringify({Version:1,AccessKeyId:'run',SecretAccessKey:'s'})"`,
      session: `${sso}sso_session = team\n[sso-session team]\nsso_start_url = https://team\nsso_region = eu-west-1`,
      legacy: `${sso}sso_start_url = https://valid\nsso_region = eu-west-1`,
      expired: `${sso}sso_start_url = https://expired\nsso_region = eu-west-1`,
      login: "login_session = ada",
      loggedOut: "login_session = bob",
      cycle: "role_arn = role\nsource_profile = cycle",
      mfa: "role_arn = role\nsource_profile = base\nmfa_serial = 1",
      failing: "credential_process = exit 3",
      talkative: "credential_process = echo secret",
    })
      .map(([name, text]) => `[profile ${name}]\n${text}\n`)
      .join(""),
  };

  it.each([
    ["own", "role(own)"],
    ["ec2", "role(instance(imds-token))"],
    ["process", "run"],
    ["legacy", "sso(cached)"],
    ["login", "console"],
  ])("%s signs as %s", async (AWS_PROFILE, expected) => {
    expect(await (await scene(files)).signer({ AWS_PROFILE })).toBe(expected);
  });

  it("assumes a chain of roles, and retries a throttled call", async () => {
    const { signer, services, faults } = await scene(files);
    faults.push({ status: 400, body: "<ErrorResponse><Error><Code>Throttling</Code></Error></ErrorResponse>" });
    expect(await signer({ AWS_PROFILE: "two" })).toBe("two(one(base))");
    const form = Object.fromEntries(new URLSearchParams(String(services.requests[2]!.body)));
    expect(form).toMatchObject({ RoleSessionName: "me", DurationSeconds: "900", ExternalId: "x" });
  });

  it("refreshes an SSO token, and stores it for the next time", async () => {
    const { signer, HOME } = await scene(files);
    expect(await signer({ AWS_PROFILE: "session" })).toBe("sso(from-first)");
    expect(JSON.parse(readFileSync(join(HOME, cacheOf("team")), "utf8"))).toMatchObject({ refreshToken: "next" });
  });

  it.each([
    ["absent", /neither the config file nor/],
    ["expired", /the profile expired: .* run aws sso login/],
    ["loggedOut", /the profile loggedOut: /],
    ["cycle", /forms a cycle/],
    ["mfa", /needs a prompt/],
    ["failing", /it failed \(3\)/],
    ["talkative", /talkative: it did not return a JSON object$/],
  ])("%s fails, and no later source is tried", async (AWS_PROFILE, message) => {
    const { signer, services } = await scene(files);
    await expect(signer({ AWS_PROFILE })).rejects.toThrow(message);
    expect(services.requests).toEqual([]);
  });
});

it("gets new credentials, with the rotated token file, when the store reports them expired", async () => {
  const { open, HOME, s3 } = await scene({ jwt: "first" });
  const store = await open({ AWS_WEB_IDENTITY_TOKEN_FILE: join(HOME, "jwt"), AWS_ROLE_ARN: "web" });
  await store.get("a");
  writeFileSync(join(HOME, "jwt"), "second");
  s3.bucket.faults.push(() => s3Error(400, "ExpiredToken"));
  await store.get("a");
  expect(s3.requests.map(signerOf)).toEqual(["web(first)", "web(first)", "web(second)"]);
});

it("calls STS through the store's proxy", async () => {
  const { signer, HOME, services } = await scene({ jwt: "jwt" });
  const proxy = await startMockServer(issue);
  const AWS_ENDPOINT_URL_STS = `http://sts.localhost:${services.port}`;
  const env = { AWS_WEB_IDENTITY_TOKEN_FILE: join(HOME, "jwt"), AWS_ROLE_ARN: "web", AWS_ENDPOINT_URL_STS };
  expect(await signer({ ...env, HTTP_PROXY: proxy.url })).toBe("web(jwt)");
  expect(proxy.requests).toMatchObject([{ target: `${AWS_ENDPOINT_URL_STS}/` }]);
  expect(services.requests).toEqual([]);
});

it("sends a container's token in plain text only to this host's agent", async () => {
  const { signer, services } = await scene();
  const AWS_CONTAINER_CREDENTIALS_FULL_URI = `http://127.0.0.1.localhost:${services.port}/container`;
  await expect(signer({ AWS_CONTAINER_CREDENTIALS_FULL_URI })).rejects.toThrow("the container role: URL not accepted");
  expect(services.requests).toEqual([]);
});

it("loads no library of AWS for keys or an instance role", async () => {
  const { signer } = await scene({ ".aws/credentials": keys("own", "own") });
  const libraries = ["credential-provider-http", "credential-provider-ini", "nested-clients/sts"];
  const load = jest.fn();
  jest.resetModules();
  for (const name of libraries) jest.doMock(`@aws-sdk/${name}`, load);
  try {
    expect([await signer(MADE_UP_KEYS), await signer({ AWS_PROFILE: "own" }), await signer()]).toEqual([
      "MADEUP",
      "own",
      "instance(imds-token)",
    ]);
    expect(load).not.toHaveBeenCalled();
  } finally {
    for (const name of libraries) jest.dontMock(`@aws-sdk/${name}`);
  }
});

it("reports why STS rejects a web identity, and tries no later source", async () => {
  const { signer, faults, HOME, services } = await scene({ jwt: "jwt" });
  faults.push({
    status: 403,
    body: "<ErrorResponse><Error><Code>AccessDenied</Code><Message>No</Message></Error></ErrorResponse>",
  });
  await expect(signer({ AWS_WEB_IDENTITY_TOKEN_FILE: join(HOME, "jwt"), AWS_ROLE_ARN: "web" })).rejects.toThrow(
    "403 AccessDenied: No",
  );
  expect(services.requests).toHaveLength(1);
});

describe("the instance role", () => {
  it("falls back to IMDSv1 unless that is disabled, and bypasses proxies", async () => {
    const { signer, faults, services, s3 } = await scene();
    faults.push({ status: 405 });
    expect(
      await signer({ AWS_EC2_METADATA_SERVICE_ENDPOINT: `http://mock.localhost:${services.port}`, HTTP_PROXY: s3.url }),
    ).toBe("instance()");
    faults.push({ status: 405 });
    await expect(signer({ AWS_EC2_METADATA_V1_DISABLED: "true" })).rejects.toThrow("no credentials for S3");
  });

  it("is absent if the instance has none, if nothing responds, and if it is disabled", async () => {
    const { signer, faults, services } = await scene();
    await expect(signer({ AWS_EC2_METADATA_DISABLED: "True" })).rejects.toThrow("no credentials for S3");
    expect(services.requests).toEqual([]);
    faults.push(undefined, { status: 404 });
    await expect(signer()).rejects.toThrow("no credentials for S3");
    const silent = {
      AWS_EC2_METADATA_SERVICE_ENDPOINT: (await startMockServer(() => undefined)).url,
      AWS_METADATA_SERVICE_TIMEOUT: "0.05",
    };
    await expect(signer(silent)).rejects.toThrow("no credentials for S3");
  });
});

// These functions only compute addresses.
it("knows the default addresses", async () => {
  const config = (env: Record<string, string> = {}) => AwsConfig.load(env);
  expect(isInstanceRoleDisabled(await config())).toBe(true);
  expect(instanceUrlOf(await config()).host).toBe("169.254.169.254");
  expect(instanceUrlOf(await config({ AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE: "IPv6" })).host).toBe("[fd00:ec2::254]");
});
