import { Readable } from "node:stream";
import type { Session } from "@moldau/admin-kit";
import { Interpreter } from "./interpreter";
import type { SqlClient } from "./sql-client";

it("prints the warning of a query about its properties once", async () => {
  const notes = { write: jest.fn() };
  const session = { terminal: { notes, output: {} } } as unknown as Session;
  const query = () => Promise.resolve({ warning: "The property a has no effect.", batches: Readable.from([]) });
  const interpreter = new Interpreter({ query } as unknown as SqlClient, session);
  await interpreter.run({ text: "SELECT * FROM s; SELECT * FROM t;" }, new AbortController().signal);
  expect(notes.write.mock.calls).toEqual([["warning: The property a has no effect.\n"]]);
});

it.each(["exit", "EXIT ;\nSELECT * FROM t;"])("a script ends at %j", async (end) => {
  const session = { terminal: { output: {} } } as unknown as Session;
  const query = jest.fn(() => Promise.resolve({ batches: Readable.from([]) }));
  const interpreter = new Interpreter({ query } as unknown as SqlClient, session);
  await interpreter.run({ text: `SELECT * FROM s;\n${end}\n` }, new AbortController().signal);
  expect(query).toHaveBeenCalledTimes(1);
});
