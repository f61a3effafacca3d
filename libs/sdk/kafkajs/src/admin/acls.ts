import type { Acl as ClientAcl, AclFilter as ClientFilter } from "@moldau/client";
import {
  type AclAdmin,
  type AclEntry,
  type AclFilter,
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  type DeleteAclResponse,
  type DescribeAclResource,
  type DescribeAclResponse,
  ResourcePatternTypes,
} from "../api";
import { ensure, ensureArray, isString } from "../arguments";
import type { Session } from "../session";
import { SUCCESS, throwFirstError } from "./requests";

const NAMES = ["principal", "host", "resourceName"] as const;

/** The client has the same words as the enums, such as "describe-configs" for DESCRIBE_CONFIGS. */
const CODES = [
  { field: "operation", clientField: "operation", members: AclOperationTypes, title: "operation" },
  {
    field: "resourcePatternType",
    clientField: "patternType",
    members: ResourcePatternTypes,
    title: "resource pattern",
  },
  { field: "permissionType", clientField: "permission", members: AclPermissionTypes, title: "permission" },
  { field: "resourceType", clientField: "resourceType", members: AclResourceTypes, title: "resource" },
] as const;

/** As in kafkajs, the calls return fewer fields than their types declare. */
export function aclAdmin(session: Session): AclAdmin {
  return {
    async createAcls({ acl }) {
      const acls = readList(acl, "ACL array", isString) as ClientAcl[];
      await session.use(async ({ admin }) => throwFirstError(await admin.createAcls(acls)));
      return true;
    },

    async describeAcls(given) {
      for (const name of NAMES)
        ensure(isOptionalString(given[name]), `Invalid ${name}, the ${name} have to be a valid string`);
      const filter = filterOf(
        given,
        (title, code) => `Invalid ${title.replace("pattern", "pattern filter")} type ${code}`,
      );
      const resources = new Map<string, DescribeAclResource>();
      for (const found of await session.use(({ admin }) => admin.describeAcls(filter))) {
        const { resourceType, resourceName, resourcePatternType, ...acl } = entryOf(found);
        const key = `${resourceType}/${resourcePatternType}/${resourceName}`;
        if (!resources.has(key)) resources.set(key, { resourceType, resourceName, resourcePatternType, acls: [] });
        resources.get(key)!.acls.push(acl);
      }
      return { resources: [...resources.values()] } as DescribeAclResponse;
    },

    async deleteAcls(options) {
      const filters = readList(options.filters, "ACL Filter array", isOptionalString);
      return session.use(async ({ admin }) => {
        const results = await admin.deleteAcls(filters);
        throwFirstError([...results, ...results.flatMap(({ matches }) => matches)]);
        const filterResponses = results.map(({ matches }) => ({
          matchingAcls: matches.map(({ acl }) => ({ ...SUCCESS, ...entryOf(acl) })),
          ...SUCCESS,
        }));
        return { filterResponses } as DeleteAclResponse;
      });
    },
  };
}

function isOptionalString(value: unknown): boolean {
  return value === undefined || isString(value);
}

function readList(list: readonly AclFilter[], what: string, isName: (value: unknown) => boolean): ClientFilter[] {
  ensureArray(list, what);
  ensure(list.length > 0, `Empty ${what}`);
  return list.map((each) => {
    for (const name of NAMES) ensure(isName(each[name]), `Invalid ${what}, the ${name}s have to be a valid string`);
    return filterOf(each, (title, code) => `Invalid ${title} type ${code}: ${JSON.stringify(each)}`);
  });
}

function filterOf(given: AclFilter, problemOf: (title: string, code: number) => string): ClientFilter {
  const filter: Record<string, string | undefined> = Object.fromEntries(NAMES.map((name) => [name, given[name]]));
  for (const { field, clientField, members, title } of CODES) {
    const [word] = Object.entries(members).find(([, code]) => code === given[field]) ?? [];
    ensure(word, problemOf(title, given[field]));
    if (word !== "ANY") filter[clientField] = word.toLowerCase().replaceAll("_", "-");
  }
  return filter;
}

/** Values that kafkajs does not know become UNKNOWN. */
function entryOf(acl: ClientAcl): AclEntry {
  const entry: Record<string, unknown> = Object.fromEntries(NAMES.map((name) => [name, acl[name]]));
  for (const { field, clientField, members } of CODES) {
    entry[field] = Reflect.get(members, acl[clientField].toUpperCase().replaceAll("-", "_")) ?? members.UNKNOWN;
  }
  return entry as AclEntry;
}
