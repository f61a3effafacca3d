// Admits a Kubernetes custom resource (a live document) for the operator. Its author is not trusted like a user of `moldau
// apply`: the document must not read the files and variables of this process, and may use only the names that its namespace was
// granted.
import { decode } from "@moldau/validation";
import { type Document, validated } from "../files/documents";
import { expand, isInternalTopic, type Script } from "../files/expand";
import { type Kind, type Manifest, MOLDAU_API } from "../files/kinds";
import type { Resource } from "../planner/resource";
import type { Warn } from "../problems";
import { namesUsedBy, type UsedName } from "./used-names";
import { type UserFields, userFields } from "./user-fields";

const CONSENTS = ["data-loss", "key-remap", "take-over", "deletion"];

export interface Authentication extends UserFields {
  readonly type: string;
  readonly secretKeyRef?: { readonly name: string; readonly key: string } | undefined;
}

export interface LiveDocument {
  readonly manifest: {
    readonly kind: string;
    readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
    readonly spec: unknown;
  };
  /** Whether the document is meant for another cluster. Resources that it has declared here earlier are left as they are. */
  readonly isForeign?: boolean;
  /** The risky changes that the document's author has allowed, from `CONSENTS`. */
  readonly consents: readonly string[];
  /** Called for an admitted user before it is written. It resolves with the password. */
  readonly provideCredentials: (authentication: Authentication) => Promise<string | undefined>;
  /** Called after `provideCredentials`, once the cluster accepts the credentials. */
  readonly publishCredentials?: () => Promise<void>;
}

/** Returns why a document must not use the name, or undefined if it may. */
export type Objection = (name: UsedName) => string | undefined;

export const titleOf = ({ manifest }: LiveDocument): string => `${manifest.kind} ${manifest.metadata.name}`;

/** Validates the document, checks its names, obtains a user's password, and returns what the document declares. */
export async function admit(
  live: LiveDocument,
  { objectionTo, warn }: { objectionTo: Objection; warn: Warn },
): Promise<{ resources: Resource[]; scripts: Script[] }> {
  const title = titleOf(live);
  const kind = live.manifest.kind as Kind;
  const unknown = live.consents.find((each) => !CONSENTS.includes(each));
  if (unknown) throw new Error(`${unknown} cannot be allowed; use ${CONSENTS.join(", ")}`);
  const value = { ...live.manifest, spec: live.manifest.spec ?? {}, apiVersion: MOLDAU_API };
  const document = validated(kind, { value, at: () => ({ file: title, line: 1 }) });
  const { name } = document.value.metadata;
  const { authentication, template } = (document as Document<Manifest<"KafkaUser">>).value.spec;
  const reference = authentication?.password?.valueFrom;
  if ("file" in document.value.spec) throw new Error("spec.file is only for moldau apply; use spec.schema");
  if (reference && !reference.secretKeyRef) throw new Error("the password must come from a secretKeyRef");

  const parts = expand(kind, document, { secrets: { passwordOf: () => ({}) }, warn, issuesCertificates: true });
  // The parts with a `type` are resources, and the others are SQL scripts.
  const resources = parts.flatMap((each) => ("type" in each ? { ...each, document: title } : []));
  const scripts = parts.flatMap((each) => ("type" in each ? [] : { ...each, document: title }));
  const names = resources.flatMap(namesUsedBy);
  if (kind === "KafkaSql") names.push({ type: "sql", name });
  if (kind === "KafkaUser")
    names.push({ type: "user", name: authentication?.type.startsWith("tls") ? `CN=${name}` : name });
  const objection = names.map(objectionTo).find(Boolean);
  if (objection) throw new Error(objection);
  if (resources.some((each) => each.type === "topic" && isInternalTopic(each.name)))
    throw new Error("the topic is internal, and the cluster manages it");

  const fields: UserFields = kind === "KafkaUser" ? secretFieldsOf({ ...authentication, template }) : {};
  if (fields.template?.secret && (authentication?.type ?? "tls-external") === "tls-external")
    warn(`${title}:1: template.secret has no effect, because this user has no Secret`);
  const secret =
    authentication &&
    (await live.provideCredentials({ ...fields, type: authentication.type, secretKeyRef: reference?.secretKeyRef }));
  return { resources: resources.map((each) => (each.type === "user" ? { ...each, secret } : each)), scripts };
}

/** Validates the fields of a KafkaUser that only the operator uses: the Secret's template and the certificate's lifetime. */
function secretFieldsOf(given: Partial<Record<keyof UserFields, unknown>>): UserFields {
  const { violation } = decode(userFields, given);
  if (violation) throw new Error(`${violation.path.join(".")} ${violation.message}`);
  const { template, validityDays, renewalDays } = given as UserFields;
  if ((renewalDays ?? 0) >= (validityDays ?? 365)) throw new Error("renewalDays must be less than validityDays");
  return { template, validityDays, renewalDays };
}
