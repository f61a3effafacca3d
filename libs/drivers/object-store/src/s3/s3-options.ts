import type { LookupFunction } from "node:net";
import type { Environment } from "@moldau/http-client";
import type { Role } from "../credentials/aws-providers";
import type { RequestListener } from "../requests";

/** Where the bucket's name goes: in the path, or in the host name. */
export type Addressing = "auto" | "path" | "virtual";

/**
 * How a store checks an upload. "md5" sends MD5 and signs the body's SHA-256, which every store supports. "crc32c" needs
 * about a tenth of the CPU time, and falls back to "md5" if the store rejects it.
 */
export type Checksum = "md5" | "crc32c";

/** An option takes precedence over AWS's variables and files. */
export interface S3Options {
  endpoint?: string;
  region?: string;
  addressing?: Addressing;
  /** The text of a file in the format of AWS's `credentials`. With it, the other sources of credentials are not tried. */
  credentials?: string;
  /** Fixed keys, which take precedence over every other source. `source` names them in messages. */
  keys?: { source: string; id: string; secret: string; token?: string };
  /** A role to assume with the credentials that were found. */
  role?: Role;
  /** Headers for each new object, such as `x-amz-server-side-encryption`. */
  objectHeaders?: Record<string, string>;
  /** The storage class for the objects of `put`. Those of `swap` are small and replaced often, which other classes charge extra for. */
  storageClass?: string;
  /** Resolves the host name of the store. Sources of credentials do not use it. */
  lookup?: LookupFunction;
  /** The environment, for the `AWS_…` and proxy variables, and the home directory. Default: empty. */
  env?: Environment;
  /** Attempts for each request, including the first. Default: `AWS_MAX_ATTEMPTS`, or 5. */
  attemptsMax?: number;
  /** An attempt fails if no byte moves for this long. Default: 30 seconds. */
  stallMs?: number;
  /** The limit for one attempt. Default: 5 minutes. */
  attemptTimeoutMs?: number;
  /** The size of the parts of a streamed upload or download. Default: 8 MiB. S3 rejects uploads in parts below 5 MiB. */
  partBytes?: number;
  /** Default: "md5". */
  checksum?: Checksum;
  /** Called after each request, also for a directory. */
  onRequest?: RequestListener;
  /** What the user calls these options, for messages. */
  optionNames?: Partial<OptionNames>;
}

export type OptionNames = Record<"endpoint" | "region" | "addressing", string> & { keys?: string };

export const DEFAULT_OPTION_NAMES: OptionNames = {
  endpoint: "AWS_ENDPOINT_URL",
  region: "AWS_REGION",
  addressing: "addressing_style",
};
