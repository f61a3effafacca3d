import { unknownOptionProblem } from "./unknown-option";

const options = {
  names: ["groupId", "delayMs", "fetchBytesMax"],
  accepted: ["group.id"],
  remedies: { visibilityTimeout: "set it for the group" },
};

it.each([
  [{ groupId: "g", "group.id": "g", other: undefined }, undefined],
  [{ group_id: "g" }, "group_id is not an option; use groupId"],
  [{ delay: 0 }, "delay is not an option; use delayMs"],
  [{ gruopId: "g" }, "gruopId is not an option; did you mean groupId?"],
  [{ maxFetchBytes: 1 }, "maxFetchBytes is not an option; did you mean fetchBytesMax?"],
  [{ VisibilityTimeout: 1 }, "VisibilityTimeout is not an option; set it for the group"],
  [{ priority: null }, "priority is not an option; the options are groupId, delayMs, fetchBytesMax"],
  [Object.create({ priority: 1 }) as object, expect.stringMatching(/^priority is not an option/)],
])("checks %j", (given, problem) => {
  expect(unknownOptionProblem(given, options)).toEqual(problem);
});

it("runs no getter of a class, and reports only one that resembles an option", () => {
  class Settings {
    get databaseUrl(): string {
      throw new Error("DATABASE_URL is not set");
    }
  }
  class Delayed extends Settings {
    get delay(): number {
      return 1;
    }
  }
  expect(unknownOptionProblem(new Settings(), options)).toBeUndefined();
  expect(unknownOptionProblem(new Delayed(), options)).toBe("delay is not an option; use delayMs");
});
