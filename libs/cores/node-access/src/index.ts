export { CallGuard, CallRefused, REFUSED } from "./call-guard";
export { clusterRefusal } from "./may-call";
export type { PermittedMethod } from "./method-callers";
export {
  alternativeNames,
  identityOf,
  identityUri,
  type NodeIdentity,
  parseIdentityUri,
  type RoleName,
  roleNames,
} from "./node-identity";
