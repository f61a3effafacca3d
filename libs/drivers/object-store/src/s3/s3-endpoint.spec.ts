import { AwsConfig } from "../aws/aws-config";
import { openObjectStore } from "../open-object-store";
import { useScratchFolders } from "../testing/scratch";
import { bucketUrlOf, resolveEndpoint } from "./s3-endpoint";
import { DEFAULT_OPTION_NAMES, type S3Options } from "./s3-options";

const scratch = useScratchFolders();
const FIPS = { AWS_USE_FIPS_ENDPOINT: "true" };
const DUAL_STACK = { AWS_USE_DUALSTACK_ENDPOINT: "TRUE" };

async function urlOf(bucket: string, options: S3Options): Promise<string> {
  return bucketUrlOf(resolveEndpoint(bucket, options, await AwsConfig.load(options.env ?? {}), DEFAULT_OPTION_NAMES));
}

// The URLs are those that @aws-sdk/client-s3 3.1194 resolves.
it.each<[string, S3Options, string]>([
  ["logs", { region: "eu-west-1" }, "logs.s3.eu-west-1.amazonaws.com"],
  ["logs", { region: "aws-global" }, "logs.s3.amazonaws.com"],
  ["logs", { region: "eu-west-1", addressing: "path" }, "s3.eu-west-1.amazonaws.com/logs"],
  ["my.logs", { region: "eu-west-1" }, "s3.eu-west-1.amazonaws.com/my.logs"],
  ["Old_Logs", { region: "us-east-1" }, "s3.us-east-1.amazonaws.com/Old_Logs"],
  ["logs", { region: "cn-north-1", env: DUAL_STACK }, "logs.s3.dualstack.cn-north-1.amazonaws.com.cn"],
  [
    "logs",
    { region: "us-gov-west-1", env: { ...FIPS, ...DUAL_STACK } },
    "logs.s3-fips.dualstack.us-gov-west-1.amazonaws.com",
  ],
  ["logs", { region: "us-isob-east-1" }, "logs.s3.us-isob-east-1.sc2s.sgov.gov"],
  ["logs", { region: "eusc-de-east-1" }, "logs.s3.eusc-de-east-1.amazonaws.eu"],
])("the bucket %s with %j is at %s", async (bucket, options, url) => {
  expect(await urlOf(bucket, options)).toBe(`https://${url}`);
});

it("puts the bucket into the path of a custom endpoint, unless told otherwise", async () => {
  const endpoint = "https://example.org:9000/s3/";
  expect(await urlOf("logs", { endpoint, env: FIPS })).toBe("https://example.org:9000/s3/logs");
  expect(await urlOf("logs", { endpoint, addressing: "virtual" })).toBe("https://logs.example.org:9000/s3");
});

it("prefers options to variables, and variables to the profile", async () => {
  const HOME = scratch({
    ".aws/config": `
[default]
region = eu-west-3
s3 =
  use_accelerate_endpoint = true
[profile local]
region = eu-west-2
endpoint_url = http://all.example
services = mine
s3 =
  addressing_style = virtual
[services mine]
s3 =
  endpoint_url = http://service.example`,
  });
  const steps: [Record<string, string>, string][] = [
    [{ HOME }, "https://logs.s3-accelerate.amazonaws.com"],
    [{ AWS_PROFILE: "local" }, "http://logs.service.example"],
    [{ AWS_ENDPOINT_URL: "http://any.example" }, "http://logs.any.example"],
    [{ AWS_ENDPOINT_URL_S3: "http://s3.example" }, "http://logs.s3.example"],
    [{ AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true" }, "https://logs.s3.eu-west-2.amazonaws.com"],
    [{ AWS_DEFAULT_REGION: "eu-west-1" }, "https://logs.s3.eu-west-1.amazonaws.com"],
    [{ AWS_REGION: "sa-east-1" }, "https://logs.s3.sa-east-1.amazonaws.com"],
  ];
  const env = {};
  for (const [more, url] of steps) expect(await urlOf("logs", { env: Object.assign(env, more) })).toBe(url);
  expect(await urlOf("logs", { env, endpoint: "http://own.example", addressing: "path" })).toBe(
    "http://own.example/logs",
  );
});

it.each<[string, S3Options, string]>([
  ["s3://", {}, "s3://BUCKET"],
  ["s3://logs/a/../b", { region: "eu-west-1" }, "cannot be named"],
  ["s3://logs", {}, "needs AWS_REGION"],
  ["s3://logs", { region: "example.org/" }, "needs AWS_REGION"],
  ["s3://logs", { endpoint: "127.0.0.1:9000" }, "must be a URL"],
  ["s3://logs", { endpoint: "http://127.0.0.1", addressing: "virtual" }, "cannot be part of this host name"],
  ["s3://logs", { region: "cn-north-1", env: FIPS }, "no FIPS endpoint"],
  ["s3://logs", { region: "eu-west-1", env: { AWS_USE_FIPS_ENDPOINT: "yes" } }, "true or false"],
  ["s3://logs", { region: "eu-west-1", env: { AWS_MAX_ATTEMPTS: "0" } }, "whole number"],
  ["gs://logs", {}, "a directory, or"],
])("rejects %s with %j", async (location, options, message) => {
  await expect(openObjectStore(location, options)).rejects.toThrow(message);
});
