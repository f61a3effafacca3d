import { mapEntryOf } from "./maps";
import { scopesOf } from "./names";
import { grouped } from "./options";
import { type Declaration, FIELD_NUMBER_MAX, fieldsOf, type Message, messagesIn, type ProtoFile } from "./proto-file";

export interface Fault {
  /** Offset in the text. */
  readonly at: number;
  readonly reason: string;
}

/** Finds what the grammar allows but would make data ambiguous, such as duplicate names and numbers. */
export function* faultsOf(file: ProtoFile): Generator<Fault> {
  for (const [, container] of scopesOf(file, "")) {
    const fields = "fields" in container ? fieldsOf(container) : [];
    const entries = fields.filter((field) => field.mapKey !== undefined).map(mapEntryOf);
    yield* sameNames(fields);
    yield* sameNames([...messagesIn(container), ...container.enums, ...entries]);
    for (const { name, at, values } of container.enums) {
      if (values.length === 0) yield { at, reason: `enum ${name} needs at least one value` };
      yield* sameNames(values);
    }
    if ("fields" in container) yield* wrongNumbers(container);
  }
}

function* sameNames(declarations: readonly Declaration[]): Generator<Fault> {
  for (const [, second] of grouped(declarations, ({ name }) => name)) {
    if (second !== undefined) yield { at: second.at, reason: `${second.name} is defined twice; rename one` };
  }
}

function* wrongNumbers(message: Message): Generator<Fault> {
  for (const [{ name, at, number }, second] of grouped(fieldsOf(message), (field) => field.number)) {
    if (number < 1 || number > FIELD_NUMBER_MAX) {
      yield { at, reason: `field ${name} has the number ${number}; numbers go from 1 to ${FIELD_NUMBER_MAX}` };
    }
    if (second !== undefined) {
      yield {
        at: second.at,
        reason: `the fields ${name} and ${second.name} both have the number ${number}; each needs its own`,
      };
    }
  }
}
