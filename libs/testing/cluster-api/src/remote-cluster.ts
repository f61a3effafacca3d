import { BoundedMap } from "@moldau/base";
import type { Parameter } from "./definition";
import { testkit } from "./generated/testkit";
import { fromJson, toJson } from "./json-values";
import type { ApiOperation } from "./operations";

type Fields = Readonly<Record<string, unknown>>;

/** What this file needs of the testkit's objects, besides the methods that the operations name. */
interface TestCluster {
  readonly bootstrap: readonly string[];
}
interface RequestFault {
  readonly id: number;
  hits(): number;
}

/** Beyond this number, older faults stay in effect until a reset, but their ids are forgotten. */
const FAULTS_MAX = 10_000;

/** Carries out the operations of the API on a cluster of the testkit. Requests and results are JSON values. */
export class RemoteCluster {
  readonly #faults = new BoundedMap<number, RequestFault>(FAULTS_MAX);

  constructor(
    private readonly cluster: TestCluster,
    private readonly apiUrl: string,
  ) {}

  describe(): Fields {
    const { cluster, apiUrl } = this;
    const properties = Object.entries(cluster).filter(([name]) => name in testkit.properties.properties!);
    return { apiUrl, bootstrapServers: cluster.bootstrap.join(), ...Object.fromEntries(properties) };
  }

  /** Runs an operation, and returns its result as JSON. The request must be valid under the operation's schema. */
  async call(operation: ApiOperation, request: unknown): Promise<unknown> {
    const result = await this.#resultOf(operation, fromJson(operation.request, request) as Fields);
    if (!isFault(result)) return toJson(result);
    this.#faults.set(result.id, result);
    return result.id;
  }

  #resultOf(operation: ApiOperation, fields: Fields): unknown {
    switch (operation.target) {
      case "properties":
        return this.describe();
      case "fault":
        return invoke(this.#faultOf(fields["faultId"] as number), operation.method, []);
      case "cluster": {
        const args = operation.parameters.map((parameter) => argumentOf(parameter, fields));
        return invoke(this.cluster, operation.name, args);
      }
    }
  }

  #faultOf(id: number): RequestFault {
    const fault = this.#faults.get(id);
    if (fault === undefined)
      throw new Error(`there is no fault ${id}; pass the result of failRequests or delayRequests`);
    return fault;
  }
}

function argumentOf(parameter: Parameter, fields: Fields): unknown {
  if ("field" in parameter) return fields[parameter.field];
  return Object.fromEntries(Object.entries(fields).filter(([name]) => parameter.options.includes(name)));
}

function invoke(target: object, method: string, args: readonly unknown[]): unknown {
  return (target as Record<string, (...args: readonly unknown[]) => unknown>)[method]!(...args);
}

function isFault(result: unknown): result is RequestFault {
  return typeof (result as Partial<RequestFault> | undefined)?.hits === "function";
}
