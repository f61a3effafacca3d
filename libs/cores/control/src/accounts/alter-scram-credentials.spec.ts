import { KafkaError } from "@moldau/base";
import { World } from "../testing/world";
import { alterScramCredentials } from "./alter-scram-credentials";

let world: World;
beforeEach(() => {
  world = new World();
});

const SHA_256 = 1;
const SHA_512 = 2;
const salt = Uint8Array.of(1, 2, 3);
const set = (name: string, mechanism = SHA_256, iterations = 4096) => ({
  name,
  mechanism,
  iterations,
  salt,
  saltedPassword: Uint8Array.of(7),
});
const remove = (name: string, mechanism = SHA_256) => ({ name, mechanism });

function alter(upsertions: ReturnType<typeof set>[], deletions: ReturnType<typeof remove>[] = []) {
  const keysOf = (mechanism: number, [password]: Uint8Array) => ({
    storedKey: Uint8Array.of(mechanism, password!),
    serverKey: Uint8Array.of(mechanism, password! + 1),
  });
  const reply = world.decide(alterScramCredentials(world.image, { upsertions, deletions }, keysOf));
  return Object.fromEntries(reply.map(({ user, errorCode }) => [user, errorCode]));
}

const users = () =>
  [...world.image.scramCredentials].map(([name, credentials]) => `${name}: ${[...credentials.keys()].join()}`);

it("sets, replaces and removes credentials; of a password it keeps the keys", () => {
  expect(alter([set("alice"), set("bob", SHA_512, 16_384)])).toEqual({ alice: 0, bob: 0 });
  expect(alter([set("alice", SHA_512)])).toEqual({ alice: 0 });
  expect(users()).toEqual(["alice: 1,2", "bob: 2"]);
  expect(world.image.scramCredentials.get("bob")!.get(SHA_512)).toEqual({
    salt,
    storedKey: Uint8Array.of(2, 7),
    serverKey: Uint8Array.of(2, 8),
    iterations: 16_384,
  });
  expect(alter([set("carol")], [remove("alice"), remove("bob", SHA_512)])).toEqual({ alice: 0, bob: 0, carol: 0 });
  expect(users()).toEqual(["alice: 2", "carol: 1"]);
});

it("gives each user the code of Apache Kafka, and alters the others", () => {
  alter([set("here")]);
  const found = alter(
    [set(""), set("few", SHA_256, 4095), set("many", SHA_256, 16_385), set("kerberos", 9), set("twice"), set("twice")],
    [remove("nobody"), remove("here", SHA_512), remove("gone"), remove("gone")],
  );
  expect(found).toEqual({
    "": KafkaError.UNACCEPTABLE_CREDENTIAL,
    few: KafkaError.UNACCEPTABLE_CREDENTIAL,
    many: KafkaError.UNACCEPTABLE_CREDENTIAL,
    kerberos: KafkaError.UNSUPPORTED_SASL_MECHANISM,
    twice: KafkaError.DUPLICATE_RESOURCE,
    nobody: KafkaError.RESOURCE_NOT_FOUND,
    here: KafkaError.RESOURCE_NOT_FOUND,
    gone: KafkaError.DUPLICATE_RESOURCE,
  });
  expect(alter([set("here", SHA_512), set("new")], [remove("here")])).toEqual({
    here: KafkaError.DUPLICATE_RESOURCE,
    new: 0,
  });
  expect(users()).toEqual(["here: 1", "new: 1"]);
});

it("bounds what one request writes", () => {
  const many = Array.from({ length: 10_001 }, (_, i) => set(`user-${i}`));
  const codes = Object.values(alter(many));
  expect(codes.filter((code) => code === KafkaError.POLICY_VIOLATION)).toHaveLength(1);
  expect(alter([{ ...set("salty"), salt: new Uint8Array(1025) }])).toEqual({
    salty: KafkaError.UNACCEPTABLE_CREDENTIAL,
  });
});
