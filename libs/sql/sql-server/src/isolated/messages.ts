// What the host and the server's process send each other.
import type { FinishedSpan, Log, Route } from "@moldau/services-kit";
import type { NodeOptions, Probation } from "../options";

/** The options that can be copied to another process, so `client` must not contain functions. */
export type PortableOptions = Omit<
  NodeOptions,
  "log" | "tracing" | "standalone" | "querySpans" | "onWork" | "probation"
>;

export type HostMessage =
  | {
      readonly kind: "start";
      readonly options: PortableOptions;
      readonly secret: string;
      /** Set after repeated crashes. */
      readonly probation: Pick<Probation, "culprit"> | undefined;
    }
  | { readonly kind: "watch"; readonly isWatched: boolean }
  /** This message carries the socket of a PostgreSQL client. */
  | { readonly kind: "connection" }
  | { readonly kind: "stop" };

export type ServerMessage =
  | { readonly kind: "ready"; readonly port: number; readonly routes: readonly Pick<Route, "method" | "path">[] }
  | { readonly kind: "alive"; readonly anonymousBytes: number }
  | { readonly kind: "log"; readonly entry: Parameters<Log> }
  | { readonly kind: "span"; readonly span: FinishedSpan }
  | { readonly kind: "work"; readonly hasWork: boolean }
  | { readonly kind: "trial"; readonly queryId: string | undefined }
  | { readonly kind: "failed"; readonly message: string };

export const HEARTBEAT_MS = 1_000;

/** The header of a relayed request. It holds the secret, the caller's address, and the address to which the caller has connected. */
export const RELAY_HEADER = "moldau-relay";
