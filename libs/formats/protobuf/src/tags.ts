import type { Taggable } from "@moldau/schema-language";
import { scopesOf } from "./names";
import { folded, itemsOf, messageValue, plainKey } from "./options";
import type { Declaration, Entry, Field, Option, ProtoFile } from "./proto-file";

/** Messages and fields, by their names without the package. Writing tags changes `file`. */
export function taggablesIn(file: ProtoFile): Taggable[] {
  return scopesOf(file, "").flatMap(([path, message]): Taggable[] => {
    if (!("fields" in message)) return [];
    const taggable = (field: Field, otherPath?: string): Taggable => ({
      entityType: "sr_field",
      entityPath: `${path}.${field.name}`,
      otherPath,
      ...tagsInOption(field, "confluent.field_meta"),
    });
    return [
      { entityType: "sr_record", entityPath: path, ...tagsInOption(message, "confluent.message_meta") },
      ...message.oneofs.flatMap(({ name, fields }) =>
        fields.map((field) => taggable(field, `${path}.${name}.${field.name}`)),
      ),
      ...message.fields.map((field) => taggable(field)),
    ];
  });
}

function tagsInOption(owner: Declaration, name: string): Pick<Taggable, "read" | "write"> {
  const isMeta = ({ path: [key] }: Option) => key.isExtension && key.name.replace(/^\./, "") === name;
  const isTags = ({ key }: Entry) => key.name === "tags";
  const entries = () =>
    owner.options
      .filter(isMeta)
      .map(folded)
      .flatMap(({ value }) => (value.kind === "message" ? value.entries : []));
  return {
    read: () =>
      entries()
        .filter(isTags)
        .flatMap(({ value }) => itemsOf(value))
        .flatMap((item) => ("text" in item ? item.text : [])),
    write(tags) {
      const list: Entry = {
        key: plainKey("tags"),
        value: { kind: "list", items: tags.map((text) => ({ kind: "string", text })) },
      };
      const changed = replaced(entries(), isTags, tags.length > 0 ? [list] : []);
      const meta: Option = { path: [{ name, isExtension: true }], value: messageValue(changed) };
      owner.options = replaced(owner.options, isMeta, changed.length > 0 ? [meta] : []);
    },
  };
}

/** Puts `others` where the first of the old items was, or at the end. */
function replaced<T>(items: T[], isOld: (item: T) => boolean, others: T[]): T[] {
  const first = items.findIndex(isOld);
  return items.filter((item) => !isOld(item)).toSpliced(first < 0 ? items.length : first, 0, ...others);
}
