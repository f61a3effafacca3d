// A key that no source file reads has no effect. Its definition must say so in `inert`, or a user would wait for the effect.
import { readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { brokerConfigDefinitions, readersOf, roleNames, topicConfigDefinitions } from "../index";

const libs = join(__dirname, "../../../..");

/** The sources of a process, without comments, definitions, tests, and the file that sets keys for `moldau up`. */
function sources(folders = ["cores", "drivers", "roles", "services/mirror-agent/src"]): string {
  const rooms = folders.map((layer) => join(libs, layer));
  const isSource = (path: string) =>
    path.endsWith(".ts") &&
    !path.endsWith(".spec.ts") &&
    !/[/\\](node_modules|dist|testing|definitions|offline)[/\\]|[/\\]topology\.ts$/.test(path);
  return rooms
    .flatMap((room) => readdirSync(room, { recursive: true, encoding: "utf8" }).map((name) => `${room}${sep}${name}`))
    .filter(isSource)
    .map((path) => readFileSync(path, "utf8").replace(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, ""))
    .join("\n");
}

it("a key is read, or its definition says that it has no effect", () => {
  const text = sources();
  const isNamed = (key: string) => text.includes(`"${key}"`);
  const topicKeys = [...topicConfigDefinitions.values()];
  // A broker's key also counts if it sets the default of a topic's key that is read.
  const setsDefault = new Set(topicKeys.filter(({ name }) => isNamed(name)).flatMap(({ synonyms }) => synonyms));
  const defaults = new Set([...setsDefault].map(({ key }) => key));
  const keys = [...brokerConfigDefinitions.values(), ...topicKeys];
  const isRead = (key: string) => isNamed(key) || defaults.has(key);
  const silent = keys.filter(({ name, inert }) => inert === undefined && !isRead(name));
  expect(silent.map(({ name }) => name)).toEqual([]);
  // What names these only checks their values, or reads them for a client.
  const unread = new Set([
    "num.network.threads",
    "sasl.oauthbearer.token.endpoint.url",
    "sasl.server.callback.handler.class",
  ]);
  const wronglyMarked = keys.filter(({ name, inert }) => inert !== undefined && isNamed(name) && !unread.has(name));
  expect(wronglyMarked.map(({ name }) => name)).toEqual([]);
});

it("the roles that are said to read a key are those whose code names it", () => {
  const textOf = new Map(roleNames.map((role) => [role, sources([`roles/${role}/src`])]));
  const wrong = [...brokerConfigDefinitions.keys()].flatMap((key) => {
    const { roles, partly } = readersOf(key);
    // The gateway names keys of topics when it creates the internal ones.
    const naming = roleNames.filter((role) => textOf.get(role)!.includes(`"${key}"`));
    if (naming.length === 0 || roles.length === 0 || topicConfigDefinitions.has(key)) return [];
    // These are also read by code that all roles share.
    if (
      /^(listeners|authorizer\.class\.name|moldau\.shutdown\.timeout\.ms|broker\.rack|process\.roles|(node|broker|moldau\.cluster)\.id|controller\.quorum\.voters|log\.dirs?|moldau\.bulk\.lane\.enable|moldau\.remote\.storage\.(overlay\.)?url)$/.test(
        key,
      )
    )
      return [];
    const isRight =
      roles.every((role) => naming.includes(role)) &&
      naming.every((role) => roles.includes(role) || partly?.roles.includes(role));
    return isRight ? [] : `${key}: named by ${naming.join()}, said to be read by ${roles.join()}`;
  });
  expect(wrong).toEqual([]);
});
