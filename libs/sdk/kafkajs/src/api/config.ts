// The options of `new Kafka`. Times are in milliseconds.
import type { Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import type { logCreator, Logger } from "./common";
import type { logLevel } from "./enums";

export interface KafkaConfig {
  /** The bootstrap servers as `host:port`. A function is called when a client connects, and again after network errors. */
  brokers: string[] | BrokersFunction;
  clientId?: string;
  ssl?: boolean | ConnectionOptions;
  sasl?: SASLOptions | Mechanism;
  socketFactory?: ISocketFactory;
  /** Default: 10 s. */
  connectionTimeout?: number;
  /** Default: 10 s. */
  authenticationTimeout?: number;
  /** Has no effect: a session is renewed after 85 to 95% of its lifetime. */
  reauthenticationThreshold?: number;
  /** Default: 30 s. */
  requestTimeout?: number;
  /** False has no effect: every request has a time limit. */
  enforceRequestTimeout?: boolean;
  retry?: RetryOptions;
  logLevel?: logLevel;
  logCreator?: logCreator;
}

/** The backoff of a failed handler. Requests are retried sooner, but for at least the sum of these delays. */
export interface RetryOptions {
  /** Default: 5. */
  retries?: number;
  /** Default: 300 ms. */
  initialRetryTime?: number;
  /** Default: 30 s. */
  maxRetryTime?: number;
  /** Default: 2. */
  multiplier?: number;
  /** The share by which a delay varies at random. Default: 0.2. */
  factor?: number;
  /** Decides whether a consumer restarts after its retries are exhausted. */
  restartOnFailure?: (error: Error) => Promise<boolean>;
}

export type BrokersFunction = () => string[] | Promise<string[]>;
export type ISocketFactoryArgs = { host: string; port: number; ssl: ConnectionOptions; onConnect: () => void };
export type ISocketFactory = (args: ISocketFactoryArgs) => Socket;

type PasswordOptions<Name> = Name extends string ? { mechanism: Name; username: string; password: string } : never;

export type SASLOptions =
  | PasswordOptions<"plain" | "scram-sha-256" | "scram-sha-512">
  | { mechanism: "oauthbearer"; oauthBearerProvider: () => Promise<OauthbearerProviderResponse> }
  | {
      mechanism: "aws";
      authorizationIdentity: string;
      accessKeyId: string;
      secretAccessKey: string;
      sessionToken?: string;
    };
export type SASLMechanism = SASLOptions["mechanism"];
export type SASLMechanismOptions<Name> = Extract<SASLOptions, { mechanism: Name }>;
export type OauthbearerProviderResponse = { value: string };

/** A SASL mechanism that the application implements. Its messages begin with their length as a 32-bit integer. */
export type Mechanism = {
  mechanism: string;
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator;
};
export type Authenticator = { authenticate: () => Promise<void> };
export type AuthenticationProviderArgs = {
  host: string;
  port: number;
  logger: Logger;
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | void>;
};
export type SaslAuthenticationRequest = { encode: () => Buffer | Promise<Buffer> };
export type SaslAuthenticationResponse<Result> = {
  decode: (message: Buffer) => Buffer | Promise<Buffer>;
  parse: (decoded: Buffer) => Result;
};
export type SaslAuthenticateArgs<Result> = {
  request: SaslAuthenticationRequest;
  response?: SaslAuthenticationResponse<Result>;
};
