import { chooseProfile, type TargetFlags, targetOf } from "@moldau/admin-kit";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

const folder = "/home/me/.config/moldau/profiles";
const login = (user: string) =>
  `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=${user}\nsasl.password=secret\n`;

const files = {
  [`${folder}/chosen.properties`]: `bootstrap.servers=chosen:1\n${login("chosen")}`,
  [`${folder}/other.properties`]: `bootstrap.servers=other:1\n${login("other")}`,
  "client.properties": login("file"),
};

/** `who@where` */
async function target(flags: TargetFlags, env: Record<string, string> = {}): Promise<string> {
  const terminal = fakeTerminal(new FakeCluster(), { files: { ...files }, env: { HOME: "/home/me", ...env } });
  await chooseProfile(terminal, "chosen");
  const { bootstrap, sasl } = await targetOf(flags, terminal);
  return `${sasl && "username" in sasl ? sasl.username : "nobody"}@${bootstrap.join()}`;
}

it.each<[string, TargetFlags, Record<string, string>]>([
  ["chosen@chosen:1", {}, {}],
  // The chosen profile's password never goes to an address from elsewhere.
  ["nobody@a:2", { bootstrap: "a:2" }, {}],
  ["nobody@b:3", {}, { MOLDAU_BOOTSTRAP: "b:3" }],
  ["other@other:1", { profile: "other" }, { MOLDAU_BOOTSTRAP: "b:3" }],
  ["other@a:2", { profile: "other", bootstrap: "a:2" }, {}],
  ["other@other:1", {}, { MOLDAU_PROFILE: "other" }],
  ["other@b:3", {}, { MOLDAU_PROFILE: "other", MOLDAU_BOOTSTRAP: "b:3" }],
  ["file@b:3", { commandConfig: "client.properties" }, { MOLDAU_BOOTSTRAP: "b:3", MOLDAU_PROFILE: "other" }],
  ["file@127.0.0.1:9092", { commandConfig: "client.properties" }, {}],
])("%s with %j and %j", async (expected, flags, env) => {
  expect(await target(flags, env)).toBe(expected);
});
