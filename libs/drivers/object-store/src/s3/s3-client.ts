// Sends one request to a bucket: signs it, corrects what the store objects to, and retries transient failures.
import { type HttpClient, type HttpRequest, type HttpResponse, TransportError } from "@moldau/http-client";
import { isRegion } from "../aws/partitions";
import { encode, signed } from "../aws/signing";
import type { Credentials } from "../credentials/credentials";
import type { RenewedCredentials } from "../credentials/renewal";
import { backOff } from "../http/retries";
import { type FailureKind, type FailureReason, ObjectStoreError } from "../object-store-error";
import type { StoreOperation } from "../requests";
import { CRC_HEADER, digestsOf } from "./checksums";
import { bucketUrlOf, canBeVirtual, type S3Endpoint, signingRegionOf } from "./s3-endpoint";
import {
  describe,
  failureOf,
  isTransient,
  kindOf,
  reasonOf,
  needsOtherRegion,
  needsVirtualHost,
  rejectsChecksum,
  rejectsCredentials,
  type S3Failure,
} from "./s3-errors";
import type { Checksum, OptionNames, S3Options } from "./s3-options";

export interface S3Request extends Pick<
  HttpRequest,
  "method" | "headers" | "body" | "signal" | "responseBytesMax" | "into"
> {
  /** The complete key. Absent for a request to the bucket itself. */
  key?: string;
  query?: Record<string, string>;
  /** Error codes or statuses that the caller handles. */
  expected?: readonly (string | number)[];
  /** Whether a successful response is complete. One that is not is retried. */
  isComplete?(response: HttpResponse): boolean;
}

export interface S3Response extends HttpResponse {
  /** One of the expected failures. */
  failure?: S3Failure;
  /** An earlier attempt may have taken effect although it failed. */
  wasRetried: boolean;
  /** The CRC-32C that was sent with the body, in base64. */
  sentCrc?: string;
}

export interface S3ClientSettings extends Pick<
  S3Options,
  "objectHeaders" | "storageClass" | "lookup" | "checksum" | "onRequest"
> {
  location: string;
  endpoint: S3Endpoint;
  http: HttpClient;
  credentials: RenewedCredentials;
  attemptsMax: number;
  names: OptionNames;
}

/** The region, the addressing style, the clock, the checksum and the credentials can each need one correction. */
const CORRECTIONS_MAX = 5;

export class S3Client {
  private endpoint: S3Endpoint;
  /** The store's clock minus this machine's. */
  private clockOffsetMs = 0;
  private checksum: Checksum;

  constructor(private readonly settings: S3ClientSettings) {
    this.endpoint = settings.endpoint;
    this.checksum = settings.checksum ?? "md5";
  }

  error(kind: FailureKind, problem: string, reason?: FailureReason): ObjectStoreError {
    return new ObjectStoreError(kind, `${this.settings.location}: ${problem}`, { reason });
  }

  /** Returns the error for a response that S3 would not send. */
  notS3(what: string): ObjectStoreError {
    return this.error(
      "rejected",
      `${what}; check that ${this.settings.names.endpoint} is an S3 store, named without the bucket`,
    );
  }

  /**
   * Sends a request until it succeeds or fails in a way that the caller expects. A correction, such as another region,
   * repeats it at once and does not count as an attempt. A transient failure repeats it after a pause.
   * @throws ObjectStoreError, or the signal's reason
   */
  async send(request: S3Request): Promise<S3Response> {
    const { method, signal } = request;
    const { http, attemptsMax, names, lookup } = this.settings;
    signal?.throwIfAborted();
    let { checksum } = this;
    let headers = await this.headersOf(request, checksum);
    for (let attempt = 1, corrections = 0; ;) {
      if (checksum !== this.checksum) {
        checksum = this.checksum;
        headers = await this.headersOf(request, checksum);
      }
      const credentials = await this.settings.credentials.get(signal);
      const { endpoint } = this;
      const scope = {
        region: signingRegionOf(endpoint),
        credentials,
        nowMs: Date.now() + this.clockOffsetMs,
      };
      const startMs = performance.now();
      let response: HttpResponse;
      try {
        response = await http.send(await signed({ ...request, url: urlOf(endpoint, request), headers, lookup }, scope));
      } catch (error) {
        if (!(error instanceof TransportError)) throw error;
        this.report(request, { startMs, isOk: false });
        if (!error.isRetriable || attempt >= attemptsMax) {
          const remedy = error.isUntrusted
            ? "if the store has a private CA, set AWS_CA_BUNDLE"
            : `check ${names.endpoint}`;
          throw this.error(error.isRetriable ? "unavailable" : "rejected", `${error.message}; ${remedy}`);
        }
        await backOff(attempt++, signal);
        continue;
      }

      const failure = failureOf(method, response);
      const isExpected = request.expected?.some((each) => each === failure?.code || each === failure?.status) ?? false;
      this.report(request, { startMs, isOk: !failure || isExpected, response });
      if (!failure) {
        if (CRC_HEADER in headers) this.checkCrc(request, { sent: headers[CRC_HEADER]!, response });
        if (request.isComplete?.(response) ?? true)
          return { wasRetried: attempt > 1, sentCrc: headers[CRC_HEADER], ...response };
        if (attempt >= attemptsMax) throw this.notS3(`the response to ${method} is incomplete or malformed`);
      } else {
        if (isExpected) return { failure, wasRetried: attempt > 1, ...response };
        if (
          corrections < CORRECTIONS_MAX &&
          (await this.correct(failure, response, { endpoint, credentials, checksum, signal }))
        ) {
          corrections++;
          continue;
        }
        if (!isTransient(failure) || attempt >= attemptsMax) {
          const what = request.key === undefined ? method : `${method} ${request.key}`;
          throw this.error(
            kindOf(failure),
            `${what} failed with ${describe(failure, names, credentials.source)}`,
            reasonOf(failure),
          );
        }
      }
      await backOff(attempt++, signal, response);
    }
  }

  /** Builds the headers. Conditional writes get no storage class. */
  private async headersOf(request: S3Request, checksum: Checksum): Promise<Record<string, string>> {
    const { method, query, body, headers = {} } = request;
    const storageClass = "if-match" in headers || "if-none-match" in headers ? undefined : this.settings.storageClass;
    return {
      ...(createsObject(request) && storageClass && { "x-amz-storage-class": storageClass }),
      ...(createsObject(request) && this.settings.objectHeaders),
      ...(checksum === "crc32c" && query && "uploads" in query && { "x-amz-checksum-algorithm": "CRC32C" }),
      ...request.headers,
      // On a POST, the CRC header would describe the object instead of the body.
      ...(await digestsOf(body, method === "PUT" ? checksum : "md5")),
    };
  }

  /** S3 returns the CRC of what it has stored. Some stores accept the header without a check, but they do verify MD5. */
  private checkCrc({ key, query }: S3Request, { sent, response }: { sent: string; response: HttpResponse }): void {
    const stored = response.headers[CRC_HEADER];
    if (stored === undefined) {
      // The parts of a running upload must keep their algorithm.
      if (!query) this.checksum = "md5";
    } else if (stored !== sent) {
      throw this.error("unavailable", `${key} was damaged on its way to the store`);
    }
  }

  private report(request: S3Request, attempt: { startMs: number; isOk: boolean; response?: HttpResponse }): void {
    this.settings.onRequest?.({
      operation: operationOf(request),
      outcome: attempt.isOk ? "ok" : "error",
      sentBytes: request.body?.length ?? 0,
      receivedBytes: attempt.response?.body.length ?? 0,
      durationMs: performance.now() - attempt.startMs,
    });
  }

  /** Returns whether the request should be sent again at once. A correction also applies to all later requests. */
  private async correct(
    failure: S3Failure,
    response: HttpResponse,
    sent: { endpoint: S3Endpoint; credentials: Credentials; checksum: Checksum; signal?: AbortSignal },
  ): Promise<boolean> {
    const { region = "" } = failure;
    if (needsOtherRegion(failure) && isRegion(region) && region !== sent.endpoint.region) {
      this.endpoint = { ...this.endpoint, region };
      return true;
    }
    if (needsVirtualHost(failure) && sent.endpoint.addressing === "auto" && canBeVirtual(sent.endpoint)) {
      this.endpoint = { ...this.endpoint, addressing: "virtual" };
      return true;
    }
    if (sent.checksum === "crc32c" && rejectsChecksum(failure)) {
      this.checksum = "md5";
      return true;
    }
    const storeTimeMs = Date.parse(response.headers.date ?? "");
    if (failure.code === "RequestTimeTooSkewed" && !Number.isNaN(storeTimeMs)) {
      this.clockOffsetMs = storeTimeMs - Date.now();
      return true;
    }
    return rejectsCredentials(failure) && this.settings.credentials.replace(sent.credentials, sent.signal);
  }
}

/** The parts of a multipart upload inherit the settings of its first request, and S3 rejects them a second time. */
function createsObject({ method, query }: S3Request): boolean {
  return query ? "uploads" in query : method === "PUT";
}

function operationOf({ method, key, query = {} }: S3Request): StoreOperation {
  if (method === "DELETE" || "delete" in query) return "delete";
  if (method === "PUT" || method === "POST") return "put";
  return key === undefined ? "list" : "get";
}

function urlOf(endpoint: S3Endpoint, { key, query = {} }: S3Request): URL {
  const path = key === undefined ? "" : `/${key.split("/").map(encode).join("/")}`;
  const search = Object.entries(query).map(([name, value]) => `${name}=${encode(value)}`);
  return new URL(bucketUrlOf(endpoint) + path + (search.length > 0 ? `?${search.join("&")}` : ""));
}
