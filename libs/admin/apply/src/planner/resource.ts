// Documents of every kind become resources with flat fields, so that one planner serves all of them.

/** The types, in dependency order. Queries start before connectors, so that they see the first record of a source. */
export const RESOURCE_TYPES = [
  "tenant",
  "member",
  "policy",
  "topic",
  "offer",
  "alias",
  "queue",
  "group",
  "user",
  "quota",
  "acl",
  "schema",
  "sql",
  "connector",
] as const;
export type ResourceType = (typeof RESOURCE_TYPES)[number];

export type Fields = Readonly<Record<string, string>>;

export interface ResourceName {
  readonly type: ResourceType;
  readonly name: string;
}

export interface Place {
  readonly file: string;
  readonly line: number;
}

/** What the files declare. */
export interface Resource extends ResourceName {
  readonly fields: Fields;
  readonly at: Place;
  /** The lines of single fields. */
  readonly lines?: Readonly<Record<string, number>>;
  /** Values that are used when the resource is written, but never compared. */
  readonly initial?: Fields;
  /** Values that a new resource gets without declaring them. A key that the files no longer set returns to its value here. */
  readonly implied?: Fields | undefined;
  /** The keys that another declared resource sets. */
  readonly sharedKeys?: readonly string[];
  /** The resources of the same type that must exist first. */
  readonly needs?: readonly string[];
  /** The capture's name in upper case, for CREATE TABLES FROM CAPTURE. */
  readonly capture?: string | undefined;
  /** A resource of a later type that must exist first. */
  readonly awaits?: ResourceName | undefined;
  /** A value that the cluster may not return, and its slow hash. */
  readonly secret?: string | undefined;
  readonly fingerprint?: string | undefined;
  /** The keys that a connector's plug-ins declare as passwords. Without it, any key may be one. */
  readonly secretKeys?: readonly string[] | undefined;
  /** Where a generated password is saved. */
  readonly passwordFile?: string | undefined;
  /** The kind and name of its document. */
  readonly document?: string | undefined;
  /** An annotation excludes it from changes and from pruning. */
  readonly isUnmanaged?: boolean;
}

/** What the cluster has. */
export interface Observed {
  /** The values that are set for the resource itself. */
  readonly fields: Fields;
  /** The values that apply where it sets none. */
  readonly inherited?: Fields;
  /** Distinguishes a topic from an earlier one with the same name. */
  readonly id?: string;
  /** Differs if a resource without an id was recreated. Other changes can alter it too, so it only prevents pruning. */
  readonly origin?: string | undefined;
  /** Differs if a user, an ACL or a connector was recreated, but also after a new password or configuration. */
  readonly revision?: string | undefined;
  readonly needs?: readonly string[];
  /** Only the fingerprint can show whether the declared secret is in effect. */
  readonly hidesSecret?: boolean;
  /** For the source of a copy that would become a capture, the configuration of its sink. */
  readonly sinkOfCopy?: Fields | undefined;
  /** Why the declared state cannot be reached. */
  readonly obstacle?: string | undefined;
  readonly warning?: string | undefined;
}

/** The stored record of who has applied a resource. Later releases read it, so it only gains fields. */
export interface Ownership extends ResourceName {
  readonly owner: string;
  readonly document?: string | undefined;
  /** The fields that are reset when the files no longer set them. */
  readonly keys: readonly string[];
  readonly id?: string | undefined;
  readonly origin?: string | undefined;
  readonly revision?: string | undefined;
  readonly fingerprint?: string | undefined;
  /** The creation has begun, but is not confirmed, so a resource of this name may be somebody else's. */
  readonly isPending?: boolean | undefined;
  /** The operator deletes the resource when its document is deleted. */
  readonly allowsDeletion?: boolean | undefined;
}

export interface Difference {
  readonly key: string;
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export type Consent = "data-loss" | "key-remap";

export interface Risk {
  readonly consent: Consent;
  readonly reason: string;
}

/** `adopt` and `forget` change only the ownership record. */
export interface Change extends ResourceName {
  readonly action: "create" | "update" | "delete" | "adopt" | "forget";
  readonly declared?: Resource | undefined;
  readonly observed?: Observed | undefined;
  readonly differences: readonly Difference[];
  readonly risks: readonly Risk[];
  readonly obstacle?: string | undefined;
  readonly warning?: string | undefined;
  /** The ownership record that is stored before the cluster is changed. It is correct whether or not the change succeeds. */
  readonly claim?: Ownership;
  /** The ownership record that is stored after the change. If it is absent, the record is removed. */
  readonly result?: Ownership;
}

/** Stands for a secret, in plans and in the responses of a Connect worker. */
export const HIDDEN = "[hidden]";
/** A connector's field for its state. The name cannot collide with a key of its configuration. */
export const STATE = "(state)";

export const keyOf = ({ type, name }: ResourceName): string => `${type} ${name}`;
export const placeText = ({ file, line }: Place): string => `${file}:${line}`;
/** Whether the change modifies the cluster, and not only the ownership record. */
export const isDrift = ({ action }: Change): boolean => action !== "adopt" && action !== "forget";

/** The values that are defined, as text. */
export function fieldsFrom(values: Readonly<Record<string, string | number | boolean | null | undefined>>): Fields {
  return Object.fromEntries(
    Object.entries(values).flatMap(([key, value]) =>
      value === undefined || value === null ? [] : [[key, String(value)]],
    ),
  );
}
