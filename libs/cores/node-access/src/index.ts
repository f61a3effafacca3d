export { CallGuard, CallRefused, REFUSED } from "./call-guard";
export { clusterRefusal } from "./may-call";
export {
  alternativeNames,
  identityOf,
  identityUri,
  type NodeIdentity,
  parseIdentityUri,
  type RoleName,
  roleNames,
} from "./node-identity";
