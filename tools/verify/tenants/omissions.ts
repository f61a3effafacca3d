// Every way of forgetting one mark or one rule. The clusters run in this process, so they use the changed tables at once.
import type { CallName } from "@moldau/extensions";
import { apis, type EntityField } from "@moldau/protocol";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import { apiRules } from "../../../libs/roles/gateway/src/tenants/rules/api-rules";
import { callRules, callsOf } from "../../../libs/roles/gateway/src/tenants/rules/call-rules";
import { markedFields } from "../../../libs/roles/gateway/src/tenants/tenant-call";
import type { Subject } from "./isolation";

export interface Omission {
  readonly title: string;
  readonly subject: Subject;
  /** Returns a function that restores the tables. */
  plant(): () => void;
}

function replacing<Key, Value>(table: Map<Key, Value>, key: Key, value: Value): Omission["plant"] {
  return () => {
    const before = table.get(key)!;
    table.set(key, value);
    return () => table.set(key, before);
  };
}

/** For each mark: its path, and the fields without it. */
function withoutOneMark(fields: readonly EntityField[]): { path: string; fields: EntityField[] }[] {
  return fields.flatMap((field) =>
    typeof field.type === "string"
      ? { path: `${field.name} (${field.type})`, fields: fields.filter((each) => each !== field) }
      : withoutOneMark(field.type).map((inner) => ({
          path: `${field.name}.${inner.path}`,
          fields: fields.map((each) => (each === field ? { ...field, type: inner.fields } : each)),
        })),
  );
}

function ofMarks(key: number): Omission[] {
  const marks = markedFields().get(key)!;
  return (["request", "response"] as const).flatMap((side) =>
    withoutOneMark(marks[side]).map(({ path, fields }) => ({
      title: `${apis.get(key)!.name} ${side} ${path}`,
      subject: { key, withCalls: false },
      plant: replacing(markedFields(), key, { ...marks, [side]: fields }),
    })),
  );
}

function ofRule(key: number): Omission[] {
  const rule = apiRules.get(key)!;
  // Without `isInPlace`, the mapping is only slower. The other three concern only offered topics and limits.
  return Object.keys(rule)
    .filter((part) => !["isInPlace", "resolvesAliases", "waitsForRecords", "createsCounted"].includes(part))
    .map((part) => ({
      title: `${apis.get(key)!.name} rule ${part}`,
      subject: { key, withCalls: false },
      plant: replacing(apiRules, key, { ...rule, [part]: undefined }),
    }));
}

function ofCall(key: number, name: CallName): Omission[] {
  const rule = callRules[name];
  if (rule === "unchanged") return [];
  const plant = () => {
    Object.assign(callRules, { [name]: "unchanged" });
    return () => void Object.assign(callRules, { [name]: rule });
  };
  return [{ title: `${apis.get(key)!.name} call ${name}`, subject: { key, withCalls: true }, plant }];
}

/** The marks of a rejected API are omitted, because its requests are denied before their names are used. */
export function omissions(): Omission[] {
  return [...servedApis.keys()].flatMap((key) => [
    ...(apiRules.get(key)!.isRejected ? [] : ofMarks(key)),
    ...ofRule(key),
    ...callsOf(apis.get(key)!.name).flatMap((name) => ofCall(key, name)),
  ]);
}
