import { ConfigError, type ListenerSecurity } from "@moldau/config";
import { type PrincipalRule, readPrincipalRules } from "@moldau/security";

/** The rules that map the certificates at a listener to users. @throws ConfigError */
export function principalRulesOf(security: ListenerSecurity, listener: string): PrincipalRule[] {
  const key = "ssl.principal.mapping.rules";
  try {
    return readPrincipalRules(security.read(key) ?? "DEFAULT");
  } catch (error) {
    throw new ConfigError(`listener ${listener}: ${key}: ${(error as Error).message}`);
  }
}
