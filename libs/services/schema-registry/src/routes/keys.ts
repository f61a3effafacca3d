// The routes for key encryption keys (KEKs) and data encryption keys (DEKs). Source: DekRegistryResource.java.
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
  algorithmJson,
  readDek,
  readKek,
  type RegisteredKeys,
  undeleteDeks,
  undeleteKek,
  updateKek,
  read,
} from "@moldau/schemas";
import { type RequestContext, type RegistryRoute, route } from "../http/request-context";
import { distinct } from "./entities";

const KEKS = "/dek-registry/v1/keks";
const KEK = `${KEKS}/:name`;
const DEK = `${KEK}/deks/:subject`;

const routes = [
  route(`GET ${KEKS}`, "authenticated", listKeks),
  route(`POST ${KEKS}`, "alter-configs", async (ctx) => {
    const kek = readKek(ctx.body());
    await change(ctx, (keys) => createKek(keys, kek));
    return ctx.store.keys.keks.get(kek.name);
  }),
  route(`GET ${KEK}`, "authenticated", kekOf),
  route(`PUT ${KEK}`, "alter-configs", async (ctx) => {
    await change(ctx, (keys) => updateKek(keys, nameOf(ctx), ctx.body()));
    return kekOf(ctx);
  }),
  route(`DELETE ${KEK}`, "alter-configs", (ctx) =>
    change(ctx, (keys) => deleteKek(keys, nameOf(ctx), ctx.flag("permanent"))),
  ),
  route(`POST ${KEK}/undelete`, "alter-configs", (ctx) => change(ctx, (keys) => undeleteKek(keys, nameOf(ctx)))),
  route(`POST ${KEK}/test`, "authenticated", (ctx) => {
    throw needsKms(`a test of ${kekOf(ctx).name}`);
  }),
  route(`GET ${KEK}/deks`, "authenticated", async (ctx) => {
    const deks = await ctx.permissions.visible(ctx.store.keys.deksUnder(kekOf(ctx).name, ctx));
    return ctx.page(distinct(deks.map(({ subject }) => subject)).sort());
  }),
  route(`POST ${KEK}/deks`, "authenticated", postDek),
  route(`POST ${DEK}`, "write", postDek),
  route(`GET ${DEK}/versions`, "describe", (ctx) => {
    kekOf(ctx);
    return ctx.page(ctx.store.keys.deksOf(filterOf(ctx)).map(({ version }) => version));
  }),
  ...["", "/versions/:version"].flatMap((version) => [
    // The default version is 1, because records that were encrypted without key rotation name no version.
    route(`GET ${DEK}${version}`, "describe", (ctx) => ctx.store.keys.findDeks({ version: 1, ...filterOf(ctx) })[0]),
    route(`DELETE ${DEK}${version}`, "delete", (ctx) =>
      change(ctx, (keys) => deleteDeks(keys, filterOf(ctx), ctx.flag("permanent"))),
    ),
    route(`POST ${DEK}${version}/undelete`, "delete", (ctx) =>
      change(ctx, (keys) => undeleteDeks(keys, filterOf(ctx))),
    ),
  ]),
];

export const keyRoutes = routes.map((each): RegistryRoute => ({
  ...each,
  alias: "deks",
  async handle(ctx) {
    await ctx.store.refresh("keys");
    return each.handle(ctx);
  },
}));

const nameOf = ({ params }: RequestContext): string => params["name"]!;

function kekOf(ctx: RequestContext) {
  return ctx.store.keys.kek(nameOf(ctx), ctx);
}

function change(ctx: RequestContext, decide: (keys: RegisteredKeys) => Decision<undefined>): Promise<undefined> {
  return ctx.change(() => decide(ctx.store.keys), "keys");
}

function filterOf(ctx: RequestContext): DekFilter {
  const algorithm = ctx.query.get("algorithm");
  return {
    kekName: nameOf(ctx),
    subject: ctx.subject,
    deleted: ctx.deleted,
    algorithm: algorithm ? read(algorithmJson, algorithm, "algorithm") : undefined,
    ...(ctx.params["version"] !== undefined && { version: ctx.version }),
  };
}

function listKeks(ctx: RequestContext): string[] {
  const { keys } = ctx.store;
  const prefixes = ctx.query.getAll("subjectPrefix").map((prefix) => qualify(prefix, ctx.scope));
  const isUsed = (name: string): boolean =>
    keys.deksUnder(name, ctx).some(({ subject }) => prefixes.some((prefix) => hasPrefix(subject, prefix)));
  const names = [...keys.keks.values()].flatMap(({ name, deleted }) => (deleted && !ctx.deleted ? [] : name));
  return ctx.page(names.filter((name) => prefixes.length === 0 || isUsed(name)).sort());
}

async function postDek(ctx: RequestContext) {
  const body = ctx.body();
  const dek = readDek({ ...body, kekName: nameOf(ctx), subject: ctx.params["subject"] ?? body["subject"] });
  dek.subject = ctx.subjectNamed(dek.subject);
  // A wrong key in place of an existing one makes records unreadable, as a deletion does.
  await ctx.permissions.require(ctx.flag("rewrap") ? "delete" : "write", [dek.subject]);
  await change(ctx, (keys) => createDek(keys, dek, ctx.flag("rewrap")));
  return ctx.store.keys.deksOf(dek)[0];
}
