// Memory usage of decoded fields: sizes of V8 on 64-bit machines, rounded up. libs/wire/protocol/src/read-budget.spec.ts compares them
// with the actual growth of the heap.
import { clip, isStruct } from "./field-facts";
import type { Field, Message } from "../../../libs/wire/protocol/src/testing/schema";

/** One slot of an array, which grows by half when it is full. */
const PLACE = 16;

/**
 * Upper bound for the memory of one array element, including its slot. Not included: the text of strings, which takes at most
 * twice its bytes in the frame, and the elements of nested arrays, which are counted when they are read.
 */
export function memoryBytes(message: Message, field: Field): number {
  return PLACE + valueBytes(message, { ...field, isArray: false });
}

/** Memory of a value besides its slot in the structure or array. */
function valueBytes(message: Message, field: Field): number {
  if (field.isArray) return 32;
  if (isStruct(field)) {
    const fields = message.structs
      .get(field.type.struct)!
      .fields.filter((each) => clip(message, each.versions) !== null);
    return fields.reduce((sum, each) => sum + 8 + valueBytes(message, each), 24);
  }
  switch (field.type) {
    case "string":
      return 32;
    case "uuid":
      return 40;
    case "bytes":
    case "records":
      return 112;
    case "uint32":
    case "int64":
    case "float64":
      return 16;
    case "hash64":
      return 24;
    default:
      return 0;
  }
}
