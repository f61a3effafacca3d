// Source: SubjectsResource.java, SubjectVersionsResource.java, CompatibilityResource.java.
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
  readTagRequest,
  register,
  type RegisteredSchema,
  RegistryError,
  retag,
  schemaNotFound,
  subjectNotFound,
  versionNotFound,
} from "@moldau/schemas";
import { type Asked, route } from "../http/asked";
import { distinct, entityOf, schemaRequestOf, textOf } from "./entities";

const SUBJECT = "/subjects/:subject";
const VERSION = `${SUBJECT}/versions/:version`;

export const subjectRoutes = [
  route("GET /subjects", "login", listSubjects),
  route(`POST ${SUBJECT}`, "describe", async (asked) => {
    const options = { deleted: asked.deleted, subjects: await placesOf(asked) };
    return entityOf(asked, lookUp(asked.schemas, await schemaRequestOf(asked), options));
  }),
  route(`DELETE ${SUBJECT}`, "delete", (asked) =>
    asked.store.change(() => deleteSubject(asked.schemas, asked.subject, asked.flag("permanent"))),
  ),
  route(`GET ${SUBJECT}/metadata`, "describe", latestWithMetadata),
  route(`GET ${SUBJECT}/versions`, "describe", listVersions),
  route(`POST ${SUBJECT}/versions`, "write", async (asked) => {
    const { store, schemas } = asked;
    const request = await schemaRequestOf(asked);
    return entityOf(
      asked,
      alreadyRegistered(schemas, request) ?? (await store.change(() => register(schemas, request))),
    );
  }),
  route(`GET ${VERSION}`, "describe", async (asked) => entityOf(asked, await findVersion(asked))),
  route(`GET ${VERSION}/schema`, "describe", async (asked) => textOf(asked, await findVersion(asked))),
  route(`GET ${VERSION}/referencedby`, "describe", async (asked) => {
    const users = asked.schemas.usersOf(await findVersion(asked, true), asked);
    return asked.page(distinct(users.map(({ id }) => id)).sort((a, b) => a - b));
  }),
  route(`DELETE ${VERSION}`, "delete", (asked) =>
    asked.store.change(() => deleteVersion(asked.schemas, asked.subject, asked.version, asked.flag("permanent"))),
  ),
  route(`POST ${VERSION}/tags`, "write", async (asked) => {
    const { store, schemas, subject, version } = asked;
    const request = readTagRequest(asked.body(), "");
    return entityOf(asked, await store.change(() => retag(schemas, schemas.find(subject, version), request)));
  }),
  route(`POST /compatibility${SUBJECT}/versions`, "describe", (asked) =>
    testCompatibility(asked, asked.schemas.versionsOf(asked.subject)),
  ),
  route(`POST /compatibility${VERSION}`, "describe", (asked) => {
    const known = asked.schemas.get(asked.subject, asked.version);
    if (known === undefined && asked.version !== LATEST) throw versionNotFound(asked.version);
    return testCompatibility(asked, known === undefined ? [] : [known]);
  }),
];

async function listSubjects(asked: Asked): Promise<string[]> {
  const { schemas } = asked;
  const deletedOnly = asked.flag("deletedOnly");
  const prefix = asked.prefix(ANY_CONTEXT);
  const names = schemas
    .subjectNames({ deleted: deletedOnly || asked.deleted })
    .filter((subject) => hasPrefix(subject, prefix) && !(deletedOnly && schemas.has(subject)));
  return asked.page(await asked.rights.visible(names));
}

function listVersions(asked: Asked): number[] {
  const [deletedOnly, asNegative] = [asked.flag("deletedOnly"), asked.flag("deletedAsNegative")];
  const all = asked.schemas.versionsOf(asked.subject, { deleted: asked.deleted || deletedOnly || asNegative });
  if (all.length === 0) throw subjectNotFound(asked.subject);
  const chosen = all.filter(({ deleted }) => deleted || asNegative || !deletedOnly);
  return asked.page(chosen.map(({ version, deleted }) => (deleted && asNegative ? -version : version)));
}

function latestWithMetadata(asked: Asked) {
  const values = asked.query.getAll("value");
  const keys = asked.query.getAll("key").slice(0, values.length);
  const versions = asked.schemas.versionsOf(asked.subject, asked);
  const found = versions.findLast(
    ({ metadata }) => metadata && keys.every((key, i) => metadata.properties?.[key] === values[i]),
  );
  if (found === undefined) throw versions.length === 0 ? subjectNotFound(asked.subject) : schemaNotFound();
  return entityOf(asked, found);
}

/** The subject, and its namesakes in other contexts that the caller may see. */
async function placesOf({ schemas, rights, subject }: Asked): Promise<string[]> {
  return [
    ...(await rights.visible(schemas.candidatesFor(subject).filter((each) => schemas.has(each, { deleted: true })))),
  ];
}

async function findVersion(asked: Asked, deleted = asked.deleted): Promise<RegisteredSchema> {
  const { schemas, subject, version } = asked;
  const place = (await placesOf(asked)).find((each) => schemas.get(each, version, { deleted }));
  return schemas.find(place ?? subject, version, { deleted });
}

async function testCompatibility(asked: Asked, versions: readonly RegisteredSchema[]) {
  const verbose = asked.flag("verbose");
  try {
    const messages = compare(asked.schemas, await schemaRequestOf(asked), versions);
    return { is_compatible: messages.length === 0, messages: verbose ? messages : undefined };
  } catch (error) {
    if (!verbose || !(error instanceof RegistryError) || error.code !== Code.invalidSchema) throw error;
    return { is_compatible: false, messages: [error.message] };
  }
}
