/**
 * Most messages quote no name today, but a later change of a handler may add one. While `withQuotations` runs, each message in a
 * response to a tenant quotes a full name when it leaves the handler. Messages are recognized by their names, not by their marks.
 */
import { join } from "node:path";
import { apis, chunksOf, Reader, readResponseHeader } from "@moldau/protocol";
import { type Call, encodeResponse } from "../../../libs/roles/gateway/src/requests/call";
import { apiRules } from "../../../libs/roles/gateway/src/tenants/rules/api-rules";
import { TenantCall } from "../../../libs/roles/gateway/src/tenants/tenant-call";
import { type Field, inVersion, readSchemas } from "../../../libs/wire/protocol/src/testing/schema";

const MESSAGE = /(?:Message|Detail|Problem|Error)$/;
const QUOTED = "quoted-topic";

const responses = new Map(
  readSchemas(join(__dirname, "../../../libs/wire/protocol/schema"))
    .flatMap(({ messages }) => messages.filter(({ kind }) => kind === "response"))
    .map((message) => [message.key!, message]),
);

/** Whether the response shows the tenant that its names have a prefix. */
export const hasFullQuotation = (response: unknown): boolean => JSON.stringify(response).includes(`.${QUOTED}`);

export async function withQuotations<Result>(key: number, work: () => Promise<Result>): Promise<Result> {
  const { prototype } = TenantCall;
  const original = Object.getOwnPropertyDescriptors(prototype);
  const api = apis.get(key)!;
  const callOf = (tenantCall: TenantCall): Call => tenantCall["call"];
  if (apiRules.get(key)!.isInPlace) {
    prototype.mapResponse = function (response) {
      if (callOf(this).apiKey === key) quote(response, callOf(this), this.names.prefix);
      original.mapResponse.value!.call(this, response);
    };
  } else {
    prototype.finish = function (frame) {
      const call = callOf(this);
      if (frame === null || call.apiKey !== key) return original.finish.value!.call(this, frame);
      const reader = new Reader(Buffer.concat(chunksOf(frame)));
      readResponseHeader(reader, key, call.version);
      const response = api.readResponse(reader, call.version) as object;
      quote(response, call, this.names.prefix);
      return original.finish.value!.call(this, encodeResponse(call, api.writeResponse, response));
    };
  }
  try {
    return await work();
  } finally {
    Object.defineProperties(prototype, original);
  }
}

function quote(response: object, { apiKey, version }: Call, prefix: string): void {
  const message = responses.get(apiKey)!;
  const fill = (struct: Record<string, unknown>, fields: readonly Field[]): void => {
    for (const { name, type } of fields.filter((field) => inVersion(field, version))) {
      if (type === "string" && MESSAGE.test(name)) struct[name] = `The topic ${prefix}${QUOTED} has a problem.`;
      if (typeof type !== "object") continue;
      for (const each of [struct[name] ?? []].flat())
        fill(each as Record<string, unknown>, message.structs.get(type.struct)!.fields);
    }
  };
  fill(response as Record<string, unknown>, message.fields);
}
