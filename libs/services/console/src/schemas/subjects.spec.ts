import type { UserContext } from "../access/user-context";
import { schemaWrites } from "./subjects";

it.each(["", ".", ".."])("does not change the default level for the subject %j", async (subject) => {
  const request = jest.fn();
  const ctx = { requireRegistry: () => ({ request }) } as unknown as UserContext;
  await expect(schemaWrites["set-compatibility"]({ subject, level: "NONE" }, ctx)).rejects.toThrow("is not a subject");
  expect(request).not.toHaveBeenCalled();
});
