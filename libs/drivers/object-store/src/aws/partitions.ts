// AWS's partitions: groups of regions with their own domain names. Source: partitions.json in AWS's SDKs.
import { ObjectStoreError } from "../object-store-error";

export interface Partition {
  name: string;
  domain: string;
  dualStackDomain: string;
}

/** The first word of a region's name, or the first two, identify its partition. */
const PARTITIONS: readonly (readonly [regionPrefix: string, name: string, domain: string, dualStackDomain: string])[] =
  [
    ["cn-", "aws-cn", "amazonaws.com.cn", "api.amazonwebservices.com.cn"],
    ["us-gov-", "aws-us-gov", "amazonaws.com", "api.aws"],
    ["us-iso-", "aws-iso", "c2s.ic.gov", "api.aws.ic.gov"],
    ["us-isob-", "aws-iso-b", "sc2s.sgov.gov", "api.aws.scloud"],
    ["eu-isoe-", "aws-iso-e", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"],
    ["us-isof-", "aws-iso-f", "csp.hci.ic.gov", "api.aws.hci.ic.gov"],
    ["eusc-de-", "aws-eusc", "amazonaws.eu", "api.amazonwebservices.eu"],
    ["", "aws", "amazonaws.com", "api.aws"],
  ];

export interface EndpointVariant {
  fips: boolean;
  dualStack: boolean;
}

export function partitionOf(region: string): Partition {
  const [, name, domain, dualStackDomain] = PARTITIONS.find(([prefix]) => region.startsWith(prefix))!;
  return { name, domain, dualStackDomain };
}

/** A region becomes part of a host name. */
export function isRegion(text: string): boolean {
  return /^[\w-]+$/.test(text);
}

/** Parses the URL of an endpoint. The message omits the text, which may contain a password. */
export function endpointUrlOf(text: string, what: string): URL {
  if (/^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text)) return new URL(text);
  throw new ObjectStoreError("settings", `${what} must be a URL without credentials, such as https://example.org:9000`);
}
