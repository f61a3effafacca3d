import { entriesOf, fieldsOf } from "./fields";

class Defaults {
  readonly #rack = "a";
  get rack(): string {
    return this.#rack;
  }
  get databaseUrl(): string {
    throw new Error("DATABASE_URL is not set");
  }
  describe(): string {
    return `rack ${this.#rack}`;
  }
}
class Options extends Defaults {
  groupId = "billing";
}

it("copies own fields, and the named getters and methods with their object; other getters do not run", () => {
  const fields = fieldsOf(new Options(), ["rack", "describe", "absent"]);
  expect(Object.keys(fields)).toEqual(["groupId", "rack", "describe"]);
  expect([fields.rack, fields.describe()]).toEqual(["a", "rack a"]);
});

it("copies inherited fields, of which the nearest counts, also from an object without a prototype", () => {
  const defaults = Object.assign(Object.create(null) as object, { a: 1, b: 2 });
  expect(fieldsOf(Object.assign(Object.create(defaults) as object, { b: 3 }))).toEqual({ a: 1, b: 3 });
});

it("lists the entries of a Map, of an object with defaults, and of an instance without its methods", () => {
  class Configs {
    get "retention.ms"(): string {
      return "1";
    }
    validate(): void {}
  }
  for (const map of [
    new Map([["retention.ms", "1"]]),
    Object.create({ "retention.ms": "1" }) as object,
    new Configs(),
  ]) {
    expect(entriesOf(map)).toEqual([["retention.ms", "1"]]);
  }
});
