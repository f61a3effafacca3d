// What the error responses of S3 mean. Source: Amazon S3 API Reference, "Error responses".
import type { HttpResponse } from "@moldau/http-client";
import { XmlElement } from "../aws/xml";
import { isTransientStatus } from "../http/retries";
import type { FailureKind, FailureReason } from "../object-store-error";
import type { OptionNames } from "./s3-options";

export interface S3Failure {
  status: number;
  /** Empty if the response has no error document. */
  code: string;
  message: string;
  /** The bucket's region, if the response names it. */
  region?: string;
}

const MESSAGE_LENGTH_MAX = 300;
/** S3 passes on the throttling of KMS with status 400, and other stores have codes of their own. Source: AWS SDKs, "Retry behavior". */
const THROTTLING = /Throttl|^(Request|Bandwidth)LimitExceeded$|^TooManyRequests/;
/** The digest errors mean that the body was damaged in transit. */
const TRANSIENT_CODES = [
  "InternalError",
  "SlowDown",
  "ServiceUnavailable",
  "RequestTimeout",
  "OperationAborted",
  "ConditionalRequestConflict",
  "IncompleteBody",
  "BadDigest",
  "XAmzContentSHA256Mismatch",
];
const CREDENTIAL_CODES = [
  "ExpiredToken",
  "InvalidToken",
  "InvalidTokenId",
  "TokenRefreshRequired",
  "InvalidAccessKeyId",
  "SignatureDoesNotMatch",
];
/** Alibaba OSS, Tencent COS, Huawei OBS and Volcengine TOS reject requests that have the bucket in the path. */
const VIRTUAL_HOST_CODES = [
  "SecondLevelDomainForbidden",
  "PathStyleDomainForbidden",
  "VirtualHostDomainRequired",
  "InvalidPathAccess",
];

/** Returns undefined for a success. Completing a multipart upload can fail after status 200 was sent. */
export function failureOf(method: string, { status, headers, body }: HttpResponse): S3Failure | undefined {
  if (status < 300 && method !== "POST") return undefined;
  const error = XmlElement.parse(body).child("Error");
  if (status < 300 && !error) return undefined;
  const line = (name: string) =>
    (error?.text(name) ?? "")
      .replace(/[\s\p{Cc}]+/gu, " ")
      .trim()
      .slice(0, MESSAGE_LENGTH_MAX);
  const region = (headers["x-amz-bucket-region"] as string | undefined) ?? error?.text("Region");
  return { status, code: line("Code"), message: line("Message"), region };
}

export function isTransient({ status, code }: S3Failure): boolean {
  return isTransientStatus(status) || TRANSIENT_CODES.includes(code) || THROTTLING.test(code);
}

export function rejectsCredentials({ code }: S3Failure): boolean {
  return CREDENTIAL_CODES.includes(code);
}

/** Stores that do not implement CRC-32C or unsigned payloads have no common error code, but they name the header. */
export function rejectsChecksum(failure: S3Failure): boolean {
  const { status, message } = failure;
  if (status !== 400 && status !== 501) return false;
  return !isTransient(failure) && /checksum|crc32|md5|sha256/i.test(message);
}

export function needsVirtualHost({ code }: S3Failure): boolean {
  return VIRTUAL_HOST_CODES.includes(code);
}

export function needsOtherRegion({ status, code }: S3Failure): boolean {
  const codes = ["AuthorizationHeaderMalformed", "IllegalLocationConstraintException", "InvalidRegion"];
  return status === 301 || status === 307 || codes.includes(code);
}

export function kindOf(failure: S3Failure): FailureKind {
  if (isTransient(failure)) return "unavailable";
  if (failure.status === 501 || failure.code === "NotImplemented") return "unsupported";
  if (needsVirtualHost(failure)) return "settings";
  return failure.status === 401 || failure.status === 403 || rejectsCredentials(failure) ? "denied" : "rejected";
}

/** S3 itself has no quotas, so each compatible store has its own code for them. */
export function reasonOf({ status, code }: S3Failure): FailureReason | undefined {
  if (code === "InvalidObjectState") return "archived";
  return status === 507 || /Quota.*(Exceeded|Reached)|StorageFull/i.test(code) ? "full" : undefined;
}

/** The store's own words, followed by a remedy if one is known. */
export function describe(failure: S3Failure, names: OptionNames, credentialSource: string): string {
  const { status, code, message } = failure;
  const remedy = remedyOf(failure, names, credentialSource);
  return [status, code, message && `(${message})`].filter(Boolean).join(" ") + (remedy ? `; ${remedy}` : "");
}

function remedyOf(failure: S3Failure, names: OptionNames, credentialSource: string): string | undefined {
  const { status, code } = failure;
  if (needsVirtualHost(failure)) return `set ${names.addressing} to virtual, and name the endpoint without the bucket`;
  if (needsOtherRegion(failure)) return `check ${names.region} and ${names.endpoint}`;
  if (code === "RequestTimeTooSkewed") return "check this machine's clock";
  if (rejectsCredentials(failure)) return `check the credentials from ${credentialSource}`;
  if (code === "AccessDenied")
    return `check the credentials from ${credentialSource}, and their permissions in this bucket`;
  if (code === "NoSuchBucket") return `check the bucket's name and ${names.endpoint}; the bucket must exist`;
  if (status === 407) return "check the user and password in HTTP_PROXY";
  return code === "" && status < 500 ? `check ${names.endpoint}` : undefined;
}
