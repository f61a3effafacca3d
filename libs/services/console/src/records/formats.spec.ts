import { withoutConnectSchema } from "./formats";

const shown = (text: string) => String(withoutConnectSchema(Buffer.from(text)));

it("shows the payload of Connect's JSON with all its digits", () => {
  const payload = '{"id":9007199254740993,"more":{},"payload":1}';
  expect(shown(`{"schema":{"fields":[{"field":"payload"}]},"payload":${payload}}`)).toBe(payload);
});

it.each(['{"schema":{"a":1}}', '{"schema":{},"payload":1,"sender":"ada"}', '{"payload":1}', ""])(
  "leaves %j whole",
  (text) => expect(shown(text)).toBe(text),
);
