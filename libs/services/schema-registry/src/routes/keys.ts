// Source: DekRegistryResource.java.
import {
  createDek,
  createKek,
  type Decision,
  type DekFilter,
  deleteDeks,
  deleteKek,
  hasPrefix,
  needsKms,
  qualify,
  readAlgorithm,
  readDek,
  readKek,
  type RegisteredKeys,
  undeleteDeks,
  undeleteKek,
  updateKek,
} from "@moldau/schemas";
import { type Asked, type RegistryRoute, route } from "../http/asked";
import { distinct } from "./entities";

const KEKS = "/dek-registry/v1/keks";
const KEK = `${KEKS}/:name`;
const DEK = `${KEK}/deks/:subject`;

const routes = [
  route(`GET ${KEKS}`, "login", listKeks),
  route(`POST ${KEKS}`, "alter-configs", async (asked) => {
    const kek = readKek(asked.body());
    await change(asked, (keys) => createKek(keys, kek));
    return asked.store.keys.keks.get(kek.name);
  }),
  route(`GET ${KEK}`, "login", kekOf),
  route(`PUT ${KEK}`, "alter-configs", async (asked) => {
    await change(asked, (keys) => updateKek(keys, nameOf(asked), asked.body()));
    return kekOf(asked);
  }),
  route(`DELETE ${KEK}`, "alter-configs", (asked) =>
    change(asked, (keys) => deleteKek(keys, nameOf(asked), asked.flag("permanent"))),
  ),
  route(`POST ${KEK}/undelete`, "alter-configs", (asked) => change(asked, (keys) => undeleteKek(keys, nameOf(asked)))),
  route(`POST ${KEK}/test`, "login", (asked) => {
    throw needsKms(`a test of ${kekOf(asked).name}`);
  }),
  route(`GET ${KEK}/deks`, "login", async (asked) => {
    const deks = await asked.rights.visible(asked.store.keys.deksUnder(kekOf(asked).name, asked));
    return asked.page(distinct(deks.map(({ subject }) => subject)).sort());
  }),
  route(`POST ${KEK}/deks`, "login", postDek),
  route(`POST ${DEK}`, "write", postDek),
  route(`GET ${DEK}/versions`, "describe", (asked) => {
    kekOf(asked);
    return asked.page(asked.store.keys.deksOf(filterOf(asked)).map(({ version }) => version));
  }),
  ...["", "/versions/:version"].flatMap((version) => [
    // Without a version it is the first: records that were encrypted without rotation name none.
    route(
      `GET ${DEK}${version}`,
      "describe",
      (asked) => asked.store.keys.findDeks({ version: 1, ...filterOf(asked) })[0],
    ),
    route(`DELETE ${DEK}${version}`, "delete", (asked) =>
      change(asked, (keys) => deleteDeks(keys, filterOf(asked), asked.flag("permanent"))),
    ),
    route(`POST ${DEK}${version}/undelete`, "delete", (asked) =>
      change(asked, (keys) => undeleteDeks(keys, filterOf(asked))),
    ),
  ]),
];

export const keyRoutes = routes.map((each): RegistryRoute => ({
  ...each,
  alias: "deks",
  async handle(asked) {
    await asked.store.refresh("keys");
    return each.handle(asked);
  },
}));

const nameOf = ({ params }: Asked): string => params["name"]!;

function kekOf(asked: Asked) {
  return asked.store.keys.kek(nameOf(asked), asked);
}

function change({ store }: Asked, decide: (keys: RegisteredKeys) => Decision<undefined>): Promise<undefined> {
  return store.change(() => decide(store.keys), "keys");
}

function filterOf(asked: Asked): DekFilter {
  const algorithm = asked.query.get("algorithm");
  return {
    kekName: nameOf(asked),
    subject: asked.subject,
    deleted: asked.deleted,
    algorithm: algorithm ? readAlgorithm(algorithm, "algorithm") : undefined,
    ...(asked.params["version"] !== undefined && { version: asked.version }),
  };
}

function listKeks(asked: Asked): string[] {
  const { keys } = asked.store;
  const prefixes = asked.query.getAll("subjectPrefix").map((prefix) => qualify(prefix, asked.scope));
  const isUsed = (name: string): boolean =>
    keys.deksUnder(name, asked).some(({ subject }) => prefixes.some((prefix) => hasPrefix(subject, prefix)));
  const names = [...keys.keks.values()].flatMap(({ name, deleted }) => (deleted && !asked.deleted ? [] : name));
  return asked.page(names.filter((name) => prefixes.length === 0 || isUsed(name)).sort());
}

async function postDek(asked: Asked) {
  const body = asked.body();
  const dek = readDek({ ...body, kekName: nameOf(asked), subject: asked.params["subject"] ?? body["subject"] });
  dek.subject = asked.subjectNamed(dek.subject);
  // A wrong key in place of an existing one makes records unreadable, as a deletion does.
  await asked.rights.require(asked.flag("rewrap") ? "delete" : "write", [dek.subject]);
  await change(asked, (keys) => createDek(keys, dek, asked.flag("rewrap")));
  return asked.store.keys.deksOf(dek)[0];
}
