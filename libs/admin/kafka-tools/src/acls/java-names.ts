// How Java's classes print ACLs. Source: ResourcePattern, AccessControlEntry, AclBinding.
import type { Acl, AclFilter } from "@moldau/client";

/** `describe-configs` -> `DESCRIBE_CONFIGS` */
export const javaName = (name: string): string => name.toUpperCase().replaceAll("-", "_");

export function resourceText({ resourceType, resourceName, patternType }: Acl | AclFilter): string {
  const name = resourceName ?? "<any>";
  return `ResourcePattern(resourceType=${javaName(resourceType ?? "any")}, name=${name}, patternType=${javaName(patternType ?? "any")})`;
}

export function entryText({ principal, host, operation, permission }: Acl): string {
  return `(principal=${principal}, host=${host}, operation=${javaName(operation)}, permissionType=${javaName(permission)})`;
}

export function bindingText(acl: Acl): string {
  return `(pattern=${resourceText(acl)}, entry=${entryText(acl)})`;
}
