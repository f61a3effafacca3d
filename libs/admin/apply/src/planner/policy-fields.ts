// A topic policy as the flat fields of a resource. Rules have the notation of `moldau policy set`.
import { parsePolicyRule, policyRuleText } from "@moldau/admin-kit";
import type { TopicPolicy } from "@moldau/client";
import { type Fields, fieldsFrom } from "./resource";

const CONFIG = "config.";

export function policyFields(policy: Omit<TopicPolicy, "name">): Fields {
  const { prefix, tenant, except, warnOnly, namePattern, partitions, replicationFactor, configs = {} } = policy;
  return fieldsFrom({
    prefix,
    tenant,
    except: except?.join() || undefined,
    warnOnly: warnOnly || undefined,
    namePattern,
    partitions: partitions && policyRuleText(partitions),
    replicas: replicationFactor && policyRuleText(replicationFactor),
    ...Object.fromEntries(Object.entries(configs).map(([key, rule]) => [CONFIG + key, policyRuleText(rule)])),
  });
}

export function policyOf(name: string, fields: Fields): TopicPolicy {
  const { prefix, tenant, except, warnOnly, namePattern, partitions, replicas } = fields;
  const configs = Object.keys(fields)
    .filter((key) => key.startsWith(CONFIG))
    .sort()
    .map((key) => [key.slice(CONFIG.length), parsePolicyRule(fields[key]!)] as const);
  return {
    name,
    prefix,
    tenant,
    except: except?.split(","),
    warnOnly: warnOnly === undefined ? undefined : true,
    namePattern,
    partitions: partitions === undefined ? undefined : parsePolicyRule(partitions),
    replicationFactor: replicas === undefined ? undefined : parsePolicyRule(replicas),
    configs: configs.length > 0 ? Object.fromEntries(configs) : undefined,
  };
}
