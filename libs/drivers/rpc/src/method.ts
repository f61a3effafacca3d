import { codecOf, type Codec, type GeneratedType, type Outgoing } from "@moldau/contracts";
import type { CallContext, Service } from "./service";

/** A service's definition as ts-proto generates it. */
export interface ServiceDefinition {
  readonly name: string;
  readonly fullName: string;
  readonly methods: object;
}

/** One method of a service, as transports need it. */
export interface Method {
  /** The method's name in the service object and in frames: "append". */
  readonly key: string;
  /** Path of the gRPC call: "/moldau.v1.Broker/Append". */
  readonly path: string;
  readonly serverStream: boolean;
  readonly request: Codec<unknown>;
  readonly reply: Codec<unknown>;
}

/** An implementation as a transport sees it: methods by name. */
export type Implementation = Readonly<Record<string, (request: unknown, call: CallContext) => unknown>>;

interface GeneratedMethod {
  name: string;
  requestType: GeneratedType<unknown>;
  requestStream: boolean;
  responseType: GeneratedType<unknown>;
  responseStream: boolean;
}

const known = new WeakMap<ServiceDefinition, readonly Method[]>();

/** The methods of a service except `pipe`. */
export function methodsOf(definition: ServiceDefinition): readonly Method[] {
  let methods = known.get(definition);
  if (methods === undefined) {
    methods = Object.entries(definition.methods as Record<string, GeneratedMethod>)
      .filter(([, method]) => !method.requestStream)
      .map(([key, method]) => ({
        key,
        path: `/${definition.fullName}/${method.name}`,
        serverStream: method.responseStream,
        request: codecOf(method.requestType),
        reply: codecOf(method.responseType),
      }));
    known.set(definition, methods);
  }
  return methods;
}

/** The path of a service's `Pipe`. */
export function pipePath(definition: ServiceDefinition): string {
  return `/${definition.fullName}/Pipe`;
}

/** Builds a service object from a function for each method. */
export function serviceOf<D extends ServiceDefinition>(
  definition: D,
  functionOf: (method: Method) => (request: unknown, call: CallContext) => unknown,
): Service<D> {
  return Object.fromEntries(methodsOf(definition).map((method) => [method.key, functionOf(method)])) as Service<D>;
}

/** A service object as a transport sees it. */
export function implementationOf(service: object): Implementation {
  return service as Implementation;
}

/**
 * Passes an outgoing message to grpc-js in place of the serializer's Buffer. grpc-js (1.14) only reads its length and copies it
 * behind the header of five bytes, so the message is copied once.
 */
export function asSerialized(message: Outgoing): Buffer {
  return message as unknown as Buffer;
}
