import { configOf, settingsBody } from "./request-bodies";

const parse = (text: string) => configOf(settingsBody(Buffer.from(text)));

it("keeps numbers as they were written", () => {
  expect(parse('{"a": 9007199254740993, "b": 1.10, "c": true, "d": "\\" 1"}')).toEqual({
    a: "9007199254740993",
    b: "1.10",
    c: "true",
    d: '" 1',
  });
});

it("does not quote a malformed body", () => {
  expect(() => parse('{"password": s3cret}')).toThrow(/^(?!.*s3cret).*malformed/);
});

it.each([
  ["[]", "must be a JSON object"],
  ['{"a": null}', "a: Null value"],
  ['{"name": "n", "config": {}}', "Send the configuration alone"],
])("rejects %s", (text, message) => expect(() => parse(text)).toThrow(message));
