// The routes under /subjects and /compatibility. Source: SubjectsResource.java, SubjectVersionsResource.java,
// CompatibilityResource.java.
import {
  alreadyRegistered,
  ANY_CONTEXT,
  Code,
  compare,
  deleteSubject,
  deleteVersion,
  hasPrefix,
  LATEST,
  lookUp,
  tagRequestJson,
  register,
  type RegisteredSchema,
  RegistryError,
  retag,
  schemaNotFound,
  subjectNotFound,
  versionNotFound,
  read,
} from "@moldau/schemas";
import { type RequestContext, route } from "../http/request-context";
import { distinct, entityOf, schemaRequestOf, textOf } from "./entities";

const SUBJECT = "/subjects/:subject";
const VERSION = `${SUBJECT}/versions/:version`;

export const subjectRoutes = [
  route("GET /subjects", "authenticated", listSubjects),
  route(`POST ${SUBJECT}`, "describe", async (ctx) => {
    const options = { deleted: ctx.deleted, subjects: await candidateSubjects(ctx) };
    return entityOf(ctx, lookUp(ctx.schemas, await schemaRequestOf(ctx), options));
  }),
  route(`DELETE ${SUBJECT}`, "delete", (ctx) =>
    ctx.change(() => deleteSubject(ctx.schemas, ctx.subject, ctx.flag("permanent"))),
  ),
  route(`GET ${SUBJECT}/metadata`, "describe", latestWithMetadata),
  route(`GET ${SUBJECT}/versions`, "describe", listVersions),
  route(`POST ${SUBJECT}/versions`, "write", async (ctx) => {
    const { change, schemas } = ctx;
    const request = await schemaRequestOf(ctx);
    return entityOf(ctx, alreadyRegistered(schemas, request) ?? (await change(() => register(schemas, request))));
  }),
  route(`GET ${VERSION}`, "describe", async (ctx) => entityOf(ctx, await findVersion(ctx))),
  route(`GET ${VERSION}/schema`, "describe", async (ctx) => textOf(ctx, await findVersion(ctx))),
  route(`GET ${VERSION}/referencedby`, "describe", async (ctx) => {
    const users = ctx.schemas.usersOf(await findVersion(ctx, true), ctx);
    return ctx.page(distinct(users.map(({ id }) => id)).sort((a, b) => a - b));
  }),
  route(`DELETE ${VERSION}`, "delete", (ctx) =>
    ctx.change(() => deleteVersion(ctx.schemas, ctx.subject, ctx.version, ctx.flag("permanent"))),
  ),
  route(`POST ${VERSION}/tags`, "write", async (ctx) => {
    const { change, schemas, subject, version } = ctx;
    const request = read(tagRequestJson, ctx.body());
    return entityOf(ctx, await change(() => retag(schemas, schemas.find(subject, version), request)));
  }),
  route(`POST /compatibility${SUBJECT}/versions`, "describe", (ctx) =>
    testCompatibility(ctx, ctx.schemas.versionsOf(ctx.subject)),
  ),
  route(`POST /compatibility${VERSION}`, "describe", (ctx) => {
    const known = ctx.schemas.get(ctx.subject, ctx.version);
    if (known === undefined && ctx.version !== LATEST) throw versionNotFound(ctx.version);
    return testCompatibility(ctx, known === undefined ? [] : [known]);
  }),
];

async function listSubjects(ctx: RequestContext): Promise<string[]> {
  return ctx.page(await ctx.withShared(chosenSubjects)).map(({ subject }) => subject);
}

function chosenSubjects(ctx: RequestContext): Promise<readonly { subject: string }[]> {
  const { schemas } = ctx;
  const deletedOnly = ctx.flag("deletedOnly");
  const prefix = ctx.prefix(ANY_CONTEXT);
  const names = schemas
    .subjectNames({ deleted: deletedOnly || ctx.deleted })
    .filter((subject) => hasPrefix(subject, prefix) && !(deletedOnly && schemas.has(subject)));
  return ctx.permissions.visible(names.map((subject) => ({ subject })));
}

function listVersions(ctx: RequestContext): number[] {
  const [deletedOnly, asNegative] = [ctx.flag("deletedOnly"), ctx.flag("deletedAsNegative")];
  const all = ctx.schemas.versionsOf(ctx.subject, { deleted: ctx.deleted || deletedOnly || asNegative });
  if (all.length === 0) throw subjectNotFound(ctx.subject);
  const chosen = all.filter(({ deleted }) => deleted || asNegative || !deletedOnly);
  return ctx.page(chosen.map(({ version, deleted }) => (deleted && asNegative ? -version : version)));
}

function latestWithMetadata(ctx: RequestContext) {
  const values = ctx.query.getAll("value");
  const keys = ctx.query.getAll("key").slice(0, values.length);
  const versions = ctx.schemas.versionsOf(ctx.subject, ctx);
  const found = versions.findLast(
    ({ metadata }) => metadata && keys.every((key, i) => metadata.properties?.[key] === values[i]),
  );
  if (found === undefined) throw versions.length === 0 ? subjectNotFound(ctx.subject) : schemaNotFound();
  return entityOf(ctx, found);
}

/**
 * Returns the subject and the subjects of the same name in other contexts, as far as they exist and the caller may describe
 * them.
 */
async function candidateSubjects({ schemas, permissions, subject }: RequestContext): Promise<string[]> {
  return [
    ...(await permissions.visible(
      schemas.candidatesFor(subject).filter((each) => schemas.has(each, { deleted: true })),
    )),
  ];
}

async function findVersion(ctx: RequestContext, deleted = ctx.deleted): Promise<RegisteredSchema> {
  const { schemas, subject, version } = ctx;
  const place = (await candidateSubjects(ctx)).find((each) => schemas.get(each, version, { deleted }));
  return schemas.find(place ?? subject, version, { deleted });
}

async function testCompatibility(ctx: RequestContext, versions: readonly RegisteredSchema[]) {
  const verbose = ctx.flag("verbose");
  try {
    const messages = compare(ctx.schemas, await schemaRequestOf(ctx), versions);
    return { is_compatible: messages.length === 0, messages: verbose ? messages : undefined };
  } catch (error) {
    if (!verbose || !(error instanceof RegistryError) || error.code !== Code.invalidSchema) throw error;
    return { is_compatible: false, messages: [error.message] };
  }
}
