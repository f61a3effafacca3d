// Sends requests to any API, in the newest version that the server supports.
import {
  apis,
  ApiKey,
  type ApiKeyName,
  Reader,
  readResponseHeader,
  Writer,
  writeRequestHeader,
} from "@moldau/protocol";
import { Connection } from "./connection";

const waitMs = 120_000;

export function requestBytes(apiKey: number, version: number, body: object): Uint8Array {
  const writer = new Writer();
  writeRequestHeader(writer, { apiKey, apiVersion: version, correlationId: 1, clientId: "stopwatch" });
  apis.get(apiKey)!.writeRequest(writer, body, version);
  return writer.toBytes();
}

/** A client of the measured server. */
export class Client {
  readonly connection: Connection;
  /** The newest version of each API that both the server and this build support. */
  private versions = new Map<number, number>();

  constructor(port: number) {
    this.connection = new Connection(port);
  }

  async connect(): Promise<ReadonlyMap<number, number>> {
    const answer = (await this.call(
      "ApiVersions",
      { clientSoftwareName: "stopwatch", clientSoftwareVersion: "1" },
      3,
    )) as {
      apiKeys: { apiKey: number; maxVersion: number }[];
    };
    for (const { apiKey, maxVersion } of answer.apiKeys) {
      const known = apis.get(apiKey);
      if (known !== undefined) this.versions.set(apiKey, Math.min(maxVersion, known.versions.max));
    }
    return this.versions;
  }

  /** Sends a request and reads the answer. @throws Error if there is none */
  async call(api: ApiKeyName, body: object, version = this.versions.get(ApiKey[api])!): Promise<unknown> {
    const apiKey = ApiKey[api];
    const { frame } = await this.connection.call(requestBytes(apiKey, version, body), waitMs);
    if (frame === undefined) throw new Error(`${api} was not answered`);
    const reader = new Reader(frame);
    readResponseHeader(reader, apiKey, version);
    return apis.get(apiKey)!.readResponse(reader, version);
  }
}
