// The routes for compatibility settings, modes and contexts. Source: ConfigResource.java, ModeResource.java,
// ContextsResource.java.
import {
  Code,
  contextOf,
  deleteConfig,
  deleteContext,
  deleteMode,
  isContext,
  ownConfig,
  ownMode,
  qualify,
  modeJson,
  RegistryError,
  setMode,
  json,
  updateConfig,
  read,
} from "@moldau/schemas";
import { type RequestContext, route } from "../http/request-context";
import { WHOLE_REGISTRY } from "../http/permissions";

/** These routes act on the named subject itself, even if it is an alias of another one. */
const own = { alias: "own" } as const;
const modeRequestJson = json.object({ mode: modeJson });

export const settingRoutes = ["", "/:subject"].flatMap((scope) => [
  route(`GET /config${scope}`, "authenticated", getConfig, own),
  route(`PUT /config${scope}`, "alter-configs", putConfig, own),
  route(`DELETE /config${scope}`, "alter-configs", removeConfig, own),
  route(`GET /mode${scope}`, "authenticated", getMode, own),
  route(`PUT /mode${scope}`, "alter-configs", putMode, own),
  route(`DELETE /mode${scope}`, "alter-configs", removeMode, own),
]);

export const contextRoutes = [
  route("GET /contexts", "authenticated", (ctx) =>
    ctx.page(ctx.schemas.contextNames().filter((name) => name.startsWith(ctx.query.get("contextPrefix") ?? ""))),
  ),
  route(
    "DELETE /contexts/:context",
    "alter-configs",
    ({ change, schemas, scope }) => change(() => deleteContext(schemas, contextOf(scope))),
    own,
  ),
];

/** All users may read the settings of contexts: their subjects inherit them. */
async function requireReadable({ permissions, subject }: RequestContext): Promise<void> {
  if (!isContext(subject)) await permissions.require("describe", [subject]);
}

async function getConfig(ctx: RequestContext) {
  const { schemas, subject } = ctx;
  await requireReadable(ctx);
  const config = ctx.flag("defaultToGlobal") ? schemas.settings.configFor(subject) : ownConfig(schemas, subject);
  if (config !== undefined) return config;
  throw new RegistryError(
    Code.noCompatibilityOfSubject,
    `Subject '${subject}' does not have subject-level compatibility configured`,
  );
}

/** The level is called `compatibility` here, and `compatibilityLevel` everywhere else. */
async function putConfig(ctx: RequestContext) {
  const { change, schemas, subject } = ctx;
  const { compatibility, ...update } = ctx.body();
  if (compatibility !== undefined) update["compatibilityLevel"] = compatibility;
  // Requests of other users for this subject will act on the alias.
  const aliases = [update["alias"], update["aliasForDeks"]].flatMap((alias) =>
    alias ? read(json.text, alias, "alias") : [],
  );
  await ctx.permissions.require(
    "alter-configs",
    aliases.map((alias) => qualify(alias, subject)),
  );
  const { compatibilityLevel, ...rest } = await change(() => updateConfig(schemas, subject, update));
  return { compatibility: compatibilityLevel, ...rest };
}

function removeConfig({ change, schemas, subject }: RequestContext) {
  return change(() => deleteConfig(schemas, subject));
}

async function getMode(ctx: RequestContext) {
  const { schemas, subject } = ctx;
  await requireReadable(ctx);
  const mode = ctx.flag("defaultToGlobal") ? schemas.settings.modeFor(subject) : ownMode(schemas, subject);
  if (mode !== undefined) return { mode };
  throw new RegistryError(Code.noModeOfSubject, `Subject '${subject}' does not have subject-level mode configured`);
}

async function putMode(ctx: RequestContext) {
  const { mode } = read(modeRequestJson, ctx.body());
  requireMutable(ctx);
  // An import chooses ids, which all subjects share.
  if (mode === "IMPORT") await ctx.permissions.require("alter-configs", [WHOLE_REGISTRY]);
  return ctx.change(() => setMode(ctx.schemas, ctx.subject, mode, ctx.flag("force")));
}

function removeMode(ctx: RequestContext) {
  requireMutable(ctx);
  return ctx.change(() => deleteMode(ctx.schemas, ctx.subject, ctx.flag("recursive")));
}

function requireMutable({ store }: RequestContext): void {
  if (!store.settings.isModeMutable)
    throw new RegistryError(Code.notPermitted, "modes cannot be changed: mode.mutability is false");
}
