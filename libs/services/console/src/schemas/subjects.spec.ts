import type { UserContext } from "../access/user-context";
import { schemaReads, schemaWrites } from "./subjects";

it.each(["", ".", ".."])("does not change the default level for the subject %j", async (subject) => {
  const request = jest.fn();
  const ctx = { requireRegistry: () => ({ request }) } as unknown as UserContext;
  await expect(schemaWrites["set-compatibility"]({ subject, level: "NONE" }, ctx)).rejects.toThrow("is not a subject");
  expect(request).not.toHaveBeenCalled();
});

it("filters subjects by their language with a few requests, also if the registry shortens its pages", async () => {
  const all = Array.from({ length: 250 }, (_, i) => ({
    subject: `s${i}`,
    schemaType: i % 100 === 49 ? "PROTOBUF" : undefined,
  }));
  const request = jest.fn((_method: string, path: string) => {
    const offset = Number(/offset=(\d+)/.exec(path)![1]);
    return Promise.resolve(all.slice(offset, offset + 100));
  });
  const registry = { request, subjects: () => all.map(({ subject }) => subject), version: () => Promise.resolve(null) };
  const ctx = { requireRegistry: () => registry, cache: { get: (_key: string, load: () => unknown) => load() } };
  const { rows } = await schemaReads.subjects({ q: "proto" }, ctx as unknown as UserContext);
  expect([rows.map(({ subject }) => subject), request.mock.calls.length]).toEqual([["s149", "s249", "s49"], 3]);
});
