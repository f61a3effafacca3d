// Generates the CustomResourceDefinitions of the Helm chart from the JSON Schemas with which `moldau apply` validates files.
// Kubernetes accepts only a subset of JSON Schema (structural schemas), to which `structural` converts them.
import { type Kind, KINDS, RESOURCE_KINDS, STRIMZI_API } from "../files/kinds";
import { USER_FIELDS } from "./user-fields";

export interface CustomKind {
  readonly kind: string;
  readonly group: string;
  readonly plural: string;
}

/** The part of JSON Schema that the kinds use. */
interface Schema {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly string[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

/** The reason in the status of a resource to which no operator has written one. */
export const UNSEEN_REASON = "NotSeen";

const STRIMZI_GROUP = STRIMZI_API.split("/")[0]!;
const PRESERVE_UNKNOWN = { "x-kubernetes-preserve-unknown-fields": true };
const CONSTRAINTS = /^(enum|required|pattern|(min|max)(imum|Length|Items|Properties))$/;

const schemaOf = (kind: string) => (KINDS[kind as Kind] as Schema).properties!;

export const CUSTOM_KINDS: readonly CustomKind[] = RESOURCE_KINDS.map((kind) => ({
  kind,
  group: schemaOf(kind).apiVersion!.enum!.includes(STRIMZI_API) ? STRIMZI_GROUP : "moldau.dev",
  plural: `${kind.toLowerCase()}s`.replace(/ys$/, "ies"),
}));

/** Kubernetes fills in the default when it reads a resource, so this needs no permission in the resource's namespace. */
const STATUS = {
  type: "object",
  description: "The condition Ready is true if all of the spec with the generation observedGeneration is in effect.",
  ...PRESERVE_UNKNOWN,
  default: {
    conditions: [
      {
        type: "Ready",
        status: "Unknown",
        reason: UNSEEN_REASON,
        message:
          "no operator has seen this resource; if that lasts, check that the release which the label strimzi.io/cluster names watches this namespace",
      },
    ],
  },
};

const COLUMNS = [
  { name: "Cluster", type: "string", jsonPath: ".metadata.labels.strimzi\\.io/cluster" },
  { name: "Ready", type: "string", jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
  { name: "Message", type: "string", jsonPath: '.status.conditions[?(@.type=="Ready")].message' },
];

/** A List of definitions for each group, by the name of its file. */
export function definitionFiles(): Record<string, string> {
  const groups = new Set(CUSTOM_KINDS.map(({ group }) => group));
  return Object.fromEntries(
    [...groups].map((group) => {
      const items = CUSTOM_KINDS.filter((each) => each.group === group).map(definitionOf);
      return [`${group}.json`, `${JSON.stringify({ apiVersion: "v1", kind: "List", items }, null, 2)}\n`];
    }),
  );
}

function definitionOf({ kind, group, plural }: CustomKind): object {
  const spec = kind === "KafkaUser" ? withUserFields(schemaOf(kind).spec!) : schemaOf(kind).spec!;
  const openAPIV3Schema = {
    type: "object",
    description: `A ${kind} of the cluster that the label strimzi.io/cluster names. See docs/reference/resources.md of Moldau.`,
    required: spec.required && ["spec"],
    properties: { spec: structural(spec), status: STATUS },
  };
  const versions = (group === STRIMZI_GROUP ? ["v1", "v1beta2"] : ["v1"]).map((name) => ({
    name,
    served: true,
    storage: name === "v1",
    subresources: { status: {} },
    schema: { openAPIV3Schema },
    additionalPrinterColumns: COLUMNS,
  }));
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    // The chart recognizes its own definitions by the category.
    spec: { group, scope: "Namespaced", names: { kind, plural, categories: ["moldau"] }, versions },
  };
}

/** Adds the fields of a KafkaUser that only the operator uses: the Secret's template and the certificate's lifetime. */
function withUserFields(spec: Schema): Schema {
  const { template, ...lifetime } = USER_FIELDS;
  const including = (schema: Schema, more: Schema["properties"]) => ({
    ...schema,
    properties: { ...schema.properties, ...more },
  });
  return including(spec, { template, authentication: including(spec.properties!.authentication!, lifetime) });
}

/**
 * Kubernetes accepts one type for each field. A value with several is kept as it is, and the operator validates it.
 * The same holds for unknown fields in ACLs: Kubernetes would drop them, which turns a misspelled `type: deny` into a permission.
 */
function structural(schema: Schema, isInAcls = false): object {
  const { type, description, properties, patternProperties, items } = schema;
  if (typeof type !== "string") return { description, ...PRESERVE_UNKNOWN };
  const own = {
    // A server-side apply that removes the last field of an object leaves null.
    nullable: (type === "object" && !schema.required) || undefined,
    type,
    description,
    ...Object.fromEntries(Object.entries(schema).filter(([key]) => CONSTRAINTS.test(key))),
  };
  if (items) return { ...own, items: structural(items, isInAcls) };
  if (properties) {
    const fields = Object.entries(properties).map(
      ([name, field]) => [name, structural(field, isInAcls || name === "acls")] as const,
    );
    return { ...own, ...(isInAcls && PRESERVE_UNKNOWN), properties: Object.fromEntries(fields) };
  }
  if (type !== "object") return own;
  const [value] = Object.values(patternProperties ?? {});
  return typeof value?.type === "string"
    ? { ...own, additionalProperties: structural(value) }
    : { ...own, ...PRESERVE_UNKNOWN };
}
