import type { DescField } from "@bufbuild/protobuf";
import { BinaryReader } from "@bufbuild/protobuf/wire";

/** The number of the extension `confluent.field_meta`. */
const FIELD_META = 1088;

/** The `params` of `confluent.field_meta`, which descriptors keep as an unknown field of the options. */
export function fieldParametersOf(field: DescField): Map<string, string> {
  const parameters = new Map<string, string>();
  const meta = field.proto.options?.$unknown?.find(({ no }) => no === FIELD_META);
  const text = (bytes: Uint8Array[]) => new TextDecoder().decode(bytes[0]);
  for (const entry of meta ? fieldsNumbered(2, new BinaryReader(meta.data).bytes()) : []) {
    parameters.set(text(fieldsNumbered(1, entry)), text(fieldsNumbered(2, entry)));
  }
  return parameters;
}

function fieldsNumbered(wanted: number, message: Uint8Array): Uint8Array[] {
  const found = [];
  for (const reader = new BinaryReader(message); reader.pos < reader.len;) {
    const [number, wireType] = reader.tag();
    if (number === wanted) found.push(reader.bytes());
    else reader.skip(wireType, number);
  }
  return found;
}
