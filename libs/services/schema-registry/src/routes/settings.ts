// Source: ConfigResource.java, ModeResource.java, ContextsResource.java.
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
  readMode,
  RegistryError,
  setMode,
  shapes,
  updateConfig,
} from "@moldau/schemas";
import { type Asked, route } from "../http/asked";
import { WHOLE_REGISTRY } from "../http/rights";

const own = { alias: "own" } as const;
const readModeRequest = shapes.object({ mode: readMode });

export const settingRoutes = ["", "/:subject"].flatMap((scope) => [
  route(`GET /config${scope}`, "login", getConfig, own),
  route(`PUT /config${scope}`, "alter-configs", putConfig, own),
  route(`DELETE /config${scope}`, "alter-configs", removeConfig, own),
  route(`GET /mode${scope}`, "login", getMode, own),
  route(`PUT /mode${scope}`, "alter-configs", putMode, own),
  route(`DELETE /mode${scope}`, "alter-configs", removeMode, own),
]);

export const contextRoutes = [
  route("GET /contexts", "login", (asked) =>
    asked.page(asked.schemas.contextNames().filter((name) => name.startsWith(asked.query.get("contextPrefix") ?? ""))),
  ),
  route(
    "DELETE /contexts/:context",
    "alter-configs",
    ({ store, schemas, scope }) => store.change(() => deleteContext(schemas, contextOf(scope))),
    own,
  ),
];

/** All users may read the settings of contexts: their subjects inherit them. */
async function requireReadable({ rights, subject }: Asked): Promise<void> {
  if (!isContext(subject)) await rights.require("describe", [subject]);
}

async function getConfig(asked: Asked) {
  const { schemas, subject } = asked;
  await requireReadable(asked);
  const config = asked.flag("defaultToGlobal") ? schemas.settings.configFor(subject) : ownConfig(schemas, subject);
  if (config !== undefined) return config;
  throw new RegistryError(
    Code.noCompatibilityOfSubject,
    `Subject '${subject}' does not have subject-level compatibility configured`,
  );
}

/** The level is called `compatibility` here, and `compatibilityLevel` everywhere else. */
async function putConfig(asked: Asked) {
  const { store, schemas, subject } = asked;
  const { compatibility, ...update } = asked.body();
  if (compatibility !== undefined) update["compatibilityLevel"] = compatibility;
  // Requests of other users for this subject will act on the alias.
  const aliases = [update["alias"], update["aliasForDeks"]].flatMap((alias) =>
    alias ? shapes.text(alias, "alias") : [],
  );
  await asked.rights.require(
    "alter-configs",
    aliases.map((alias) => qualify(alias, subject)),
  );
  const { compatibilityLevel, ...rest } = await store.change(() => updateConfig(schemas, subject, update));
  return { compatibility: compatibilityLevel, ...rest };
}

function removeConfig({ store, schemas, subject }: Asked) {
  return store.change(() => deleteConfig(schemas, subject));
}

async function getMode(asked: Asked) {
  const { schemas, subject } = asked;
  await requireReadable(asked);
  const mode = asked.flag("defaultToGlobal") ? schemas.settings.modeFor(subject) : ownMode(schemas, subject);
  if (mode !== undefined) return { mode };
  throw new RegistryError(Code.noModeOfSubject, `Subject '${subject}' does not have subject-level mode configured`);
}

async function putMode(asked: Asked) {
  const { mode } = readModeRequest(asked.body(), "");
  requireMutable(asked);
  // An import chooses ids, which all subjects share.
  if (mode === "IMPORT") await asked.rights.require("alter-configs", [WHOLE_REGISTRY]);
  return asked.store.change(() => setMode(asked.schemas, asked.subject, mode, asked.flag("force")));
}

function removeMode(asked: Asked) {
  requireMutable(asked);
  return asked.store.change(() => deleteMode(asked.schemas, asked.subject, asked.flag("recursive")));
}

function requireMutable({ store }: Asked): void {
  if (!store.settings.isModeMutable)
    throw new RegistryError(Code.notPermitted, "modes cannot be changed: mode.mutability is false");
}
