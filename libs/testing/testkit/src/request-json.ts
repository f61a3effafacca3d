import { request } from "node:http";

export interface JsonRequest {
  readonly method: string;
  readonly body?: object | undefined;
  readonly authorization?: string | undefined;
}

export class StatusError extends Error {
  constructor(
    call: string,
    readonly status: number,
    readonly body: string,
  ) {
    super(`${call} returned status ${status}: ${body}`);
  }
}

/** Uses `node:http`, because tests often mock `fetch`. Rejects unless the status is a success. An empty response is undefined. */
export function requestJson<T>(url: string, { method, body, authorization }: JsonRequest): Promise<T> {
  const headers = { "content-type": "application/json", ...(authorization && { authorization }) };
  return new Promise<string>((resolve, reject) => {
    const sent = request(url, { method, headers, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("error", reject);
      response.on("data", (chunk: string) => (text += chunk));
      response.on("end", () => {
        if (response.statusCode! < 300) resolve(text);
        else reject(new StatusError(`${method} ${url}`, response.statusCode!, text));
      });
    });
    sent.on("error", reject).end(body && JSON.stringify(body));
  }).then((text) => (text === "" ? undefined : JSON.parse(text)) as T);
}
