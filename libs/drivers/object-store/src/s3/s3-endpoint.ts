// Where the requests for a bucket go. Source: the endpoint rule set of S3 in AWS's SDKs; for a custom endpoint, the AWS CLI.
// With virtual addressing, the bucket is part of the host name. With path addressing, it begins the path.
import { isIP } from "node:net";
import { hostOf } from "@moldau/http-client";
import type { AwsConfig } from "../aws/aws-config";
import { endpointUrlOf, type EndpointVariant, isRegion, partitionOf } from "../aws/partitions";
import { ObjectStoreError } from "../object-store-error";
import type { Addressing, OptionNames, S3Options } from "./s3-options";

export interface S3Endpoint extends EndpointVariant {
  bucket: string;
  region: string;
  /** Absent for AWS. */
  custom?: URL;
  addressing: Addressing;
  accelerate: boolean;
}

const invalid = (message: string) => new ObjectStoreError("settings", message);

/** `prefix` is empty or ends with a slash. */
export function parseLocation(location: string): { bucket: string; prefix: string } {
  const [bucket = "", ...folders] = location.slice("s3://".length).split("/").filter(Boolean);
  if (bucket.startsWith("arn:")) throw invalid("a location in S3 cannot be an ARN; use the alias of the access point");
  if (!/^\w[\w.-]*$/.test(bucket)) throw invalid("a location in S3 is s3://BUCKET or s3://BUCKET/FOLDER");
  if (folders.some((name) => /^\.\.?$/.test(name))) throw invalid('a folder in S3 cannot be named "." or ".."');
  return { bucket, prefix: folders.map((name) => `${name}/`).join("") };
}

export function resolveEndpoint(bucket: string, options: S3Options, config: AwsConfig, names: OptionNames): S3Endpoint {
  const endpoint = options.endpoint || config.endpointOf("s3");
  const region =
    options.region ||
    (config.variable("AWS_REGION") ?? config.variable("AWS_DEFAULT_REGION") ?? config.profile()?.get("region")) ||
    (endpoint ? "us-east-1" : "");
  if (!isRegion(region)) {
    throw invalid(
      `s3://${bucket} needs ${names.region} (such as eu-west-1) for AWS, or ${names.endpoint} for another store`,
    );
  }
  const addressing = options.addressing ?? config.profile()?.get("s3.addressing_style") ?? "auto";
  if (addressing !== "auto" && addressing !== "path" && addressing !== "virtual") {
    throw invalid(`the addressing style must be auto, path or virtual, not ${addressing}`);
  }
  if (!endpoint && bucket.endsWith("--x-s3"))
    throw invalid("directory buckets of S3 Express One Zone are not supported");
  // The variants select among AWS's own endpoints, so a custom endpoint takes precedence over them.
  const isOn = (name: string): boolean => !endpoint && config.isOn(name);
  const resolved: S3Endpoint = {
    bucket,
    region,
    custom: endpoint ? endpointUrlOf(endpoint, names.endpoint) : undefined,
    addressing,
    fips: isOn("use_fips_endpoint"),
    dualStack: isOn("use_dualstack_endpoint"),
    accelerate: isOn("use_accelerate_endpoint"),
  };
  if (addressing === "virtual" && !canBeVirtual(resolved)) {
    throw invalid(`the bucket ${bucket} cannot be part of this host name; set ${names.addressing} to path`);
  }
  // This throws for an invalid combination of variants, before the first request.
  bucketUrlOf(resolved);
  return resolved;
}

/** Whether the bucket's name can precede the host name. A wildcard certificate covers only one label, hence no dots with TLS. */
export function canBeVirtual({ bucket, custom }: S3Endpoint): boolean {
  const labels = custom?.protocol === "http:" ? bucket.split(".") : [bucket];
  const isLabel = (label: string): boolean => /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(label);
  return labels.every(isLabel) && !isIP(bucket) && (custom ? !isIP(hostOf(custom)) : bucket.length >= 3);
}

/** The URL to which `/KEY` is appended. */
export function bucketUrlOf(endpoint: S3Endpoint): string {
  const { bucket, custom, addressing } = endpoint;
  // Most other stores have no wildcard DNS name, so their default is the path.
  const prefersVirtual = addressing === "virtual" || (addressing === "auto" && !custom);
  const isVirtual = prefersVirtual && canBeVirtual(endpoint);
  const { protocol, host, pathname } = custom ?? new URL(`https://${awsHostOf(endpoint, isVirtual)}`);
  const path = pathname.replace(/\/+$/, "");
  return isVirtual ? `${protocol}//${bucket}.${host}${path}` : `${protocol}//${host}${path}/${bucket}`;
}

export function signingRegionOf({ region }: S3Endpoint): string {
  return region === "aws-global" ? "us-east-1" : region;
}

function awsHostOf(endpoint: S3Endpoint, isVirtual: boolean): string {
  const { region, fips, dualStack, accelerate } = endpoint;
  const { name, domain } = partitionOf(region);
  if ((fips || accelerate) && name === "aws-cn") throw invalid(`${region} has no FIPS endpoint and no acceleration`);
  if (accelerate && (fips || !isVirtual)) {
    throw invalid("use_accelerate_endpoint needs the bucket in the host name, and cannot be combined with FIPS");
  }
  const isPlainGlobal = region === "aws-global" && !fips && !dualStack;
  const isGlobal = accelerate || isPlainGlobal;
  let service = "s3";
  if (accelerate) service = "s3-accelerate";
  else if (fips) service = "s3-fips";
  return [service, dualStack && "dualstack", !isGlobal && signingRegionOf(endpoint), domain].filter(Boolean).join(".");
}
