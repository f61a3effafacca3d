import { request } from "node:http";

export interface JsonRequest {
  readonly method: string;
  readonly body?: object | undefined;
  readonly authorization?: string | undefined;
}

/** Uses `node:http`, because tests often mock `fetch`. Rejects unless the status is a success. */
export function requestJson<T>(url: string, { method, body, authorization }: JsonRequest): Promise<T> {
  const headers = { "content-type": "application/json", ...(authorization && { authorization }) };
  return new Promise<string>((resolve, reject) => {
    const sent = request(url, { method, headers, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("error", reject);
      response.on("data", (chunk: string) => (text += chunk));
      response.on("end", () => {
        if (response.statusCode! < 300) resolve(text);
        else reject(new Error(`${method} ${url} returned status ${response.statusCode}: ${text}`));
      });
    });
    sent.on("error", reject).end(body && JSON.stringify(body));
  }).then((text) => JSON.parse(text || "null") as T);
}
