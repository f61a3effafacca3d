import { UserContext } from "./user-context";

it.each([
  [{ allowsWrites: true, isForNetwork: false }, undefined, undefined],
  [{ allowsWrites: true, isForNetwork: true }, "Basic YTpi", undefined],
  [{ allowsWrites: true, isForNetwork: true }, undefined, "without authentication"],
  [{ allowsWrites: false, isForNetwork: true }, "Basic YTpi", "read-only"],
  [{ allowsWrites: false, isForNetwork: false }, undefined, "read-only"],
])(
  "decides whether statements and connectors run with %j and the credentials %s",
  async (modes, authorization, reason) => {
    const parts = {
      caller: { client: { bootstrap: ["127.0.0.1:1"] } },
      authorization,
      settings: { ...modes, registryUrl: "", traceUrls: [] as string[] },
    };
    const ctx = new UserContext(parts as unknown as ConstructorParameters<typeof UserContext>[0]);
    await ctx.close();
    expect(ctx.whyCannotRun).toEqual(reason && expect.stringContaining(reason));
  },
);
