import { authorizationHeader, registryCredentials, retryAfterMs } from "./headers";

it.each<[Record<string, string>, string | undefined]>([
  [{}, undefined],
  [{ "basic.auth.user.info": "a:b:c" }, `Basic ${btoa("a:b:c")}`],
  [{ "basic.auth.credentials.source": "SASL_INHERIT" }, `Basic ${btoa("ada:tea")}`],
  [{ "bearer.auth.token": "t" }, "Bearer t"],
])("reads the registry keys %j", async (keys, authorization) => {
  const credentials = registryCredentials((key) => keys[key], { username: "ada", password: "tea" });
  expect(await authorizationHeader(credentials)).toEqual({ authorization });
});

it("reads Retry-After as seconds or as a date", () => {
  const clock = jest.spyOn(Date, "now").mockReturnValue(1000);
  const values = ["2", "0.5", new Date(4000).toUTCString(), new Date(0).toUTCString(), "soon", undefined];
  expect(values.map((value) => retryAfterMs({ headers: { "retry-after": value } }))).toEqual([
    2000,
    500,
    3000,
    undefined,
    undefined,
    undefined,
  ]);
  clock.mockRestore();
});
