import { until } from "../cluster";

export interface ConnectorStatus {
  readonly connector: { readonly state: string; readonly trace?: string };
  readonly tasks: readonly { readonly id: number; readonly state: string; readonly trace?: string }[];
}

export interface ConnectorOffset {
  readonly partition: Record<string, unknown>;
  readonly offset: Record<string, unknown> | null;
}

/** The REST API of a Connect worker, Moldau's or Kafka's. */
export class ConnectApi {
  constructor(
    readonly url: string,
    private readonly headers: Readonly<Record<string, string>> = {},
  ) {}

  /** One request, whatever its status. The body is undefined if it is empty, and text if it is not JSON. */
  async request(method: string, path: string, body?: unknown): Promise<{ status: number; body: unknown }> {
    const response = await fetch(this.url + path, {
      method,
      headers: { "content-type": "application/json", ...this.headers },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await response.text();
    const isJson = response.headers.get("content-type")?.includes("json");
    return { status: response.status, body: text === "" ? undefined : isJson ? JSON.parse(text) : text };
  }

  /** Repeats the request during a rebalance, and returns the body. @throws unless the status is 2xx */
  async call<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const attempt = async () => {
      const response = await this.request(method, path, body);
      return (response.status !== 409 || /already exists/.test(JSON.stringify(response.body))) && response;
    };
    const response = await until(`${method} ${path} meets no rebalance`, attempt, { intervalMs: 250 });
    if (response.status < 300) return response.body as T;
    throw new Error(`${method} ${path} returned ${response.status}: ${JSON.stringify(response.body)}`);
  }

  isHealthy(): Promise<boolean> {
    return this.request("GET", "/health").then(
      ({ status }) => status === 200,
      () => false,
    );
  }

  /** Creates or replaces a connector. */
  async put(name: string, config: Readonly<Record<string, string | number | boolean>>): Promise<void> {
    const properties = Object.entries(config).map(([key, value]) => [key, String(value)]);
    await this.call("PUT", `${pathOf(name)}/config`, Object.fromEntries(properties));
  }

  async delete(name: string): Promise<void> {
    await this.call("DELETE", pathOf(name));
  }

  /** Undefined until the worker has stored a status. @throws with the trace, if the connector or a task has failed */
  async healthyStatus(name: string): Promise<ConnectorStatus | undefined> {
    const { status, body } = await this.request("GET", `${pathOf(name)}/status`);
    if (status !== 200) return undefined;
    const { connector, tasks } = body as ConnectorStatus;
    const failed = [connector, ...tasks].find(({ state }) => state === "FAILED");
    if (failed) throw new Error(`The connector ${name} has failed: ${failed.trace}`);
    return body as ConnectorStatus;
  }

  async untilRunning(name: string): Promise<void> {
    await this.untilStatus(name, "runs", ({ tasks }) => tasks.length > 0 && tasks.every((t) => t.state === "RUNNING"));
  }

  /** Stops a connector, and waits until its tasks are gone. */
  async stop(name: string): Promise<void> {
    await this.call("PUT", `${pathOf(name)}/stop`);
    await this.untilStatus(name, "stops", ({ connector, tasks }) => connector.state === "STOPPED" && !tasks.length);
  }

  async offsets(name: string): Promise<ConnectorOffset[]> {
    return (await this.call<{ offsets: ConnectorOffset[] }>("GET", `${pathOf(name)}/offsets`)).offsets;
  }

  private async untilStatus(name: string, what: string, holds: (status: ConnectorStatus) => boolean): Promise<void> {
    const look = async (): Promise<boolean> => {
      const status = await this.healthyStatus(name);
      return status !== undefined && holds(status);
    };
    await until(`the connector ${name} ${what}`, look, { intervalMs: 250 });
  }
}

function pathOf(name: string): string {
  return `/connectors/${encodeURIComponent(name)}`;
}
