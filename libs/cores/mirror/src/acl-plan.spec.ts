import type { MirrorOptions } from "@moldau/extensions";
import type { MirrorAcl } from "@moldau/metadata";
import { AclOperation, AclPatternType, AclPermission, AclResourceType } from "@moldau/security";
import { aclVerdict, type LocalAcl, planAcls } from "./acl-plan";
import { DEFAULT_OPTIONS } from "./selection";

const { TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID } = AclResourceType;

/** A name that ends with `…` is a prefix. */
function acl(name: string, more: Partial<MirrorAcl> = {}): MirrorAcl {
  return {
    resourceType: TOPIC,
    resourceName: name.replace("…", ""),
    patternType: name.endsWith("…") ? AclPatternType.PREFIXED : AclPatternType.LITERAL,
    principal: "User:alice",
    host: "*",
    operation: AclOperation.READ,
    permissionType: AclPermission.ALLOW,
    ...more,
  };
}

function verdictOf(each: MirrorAcl, options: Partial<MirrorOptions> = {}) {
  const topics = { mirroredTopics: new Set(["earlier"]), localTopics: new Set(["shop.own"]) };
  return aclVerdict(each, { options: { ...DEFAULT_OPTIONS, ...options }, ...topics });
}

describe("aclVerdict", () => {
  const options = { topics: ["shop.*", "audit"], excludedTopics: ["shop.test*"] };

  it.each(["shop.orders", "audit", "_schemas", "earlier", "*", "sh…", "shop.eu.…", "aud…", "earl…", "_sch…"])(
    "copies an ACL for the topics %s",
    (name) => expect(verdictOf(acl(name), options)).toBe("copied"),
  );

  it.each(["other", "shop.own", "shop.test1", "shop.test…", "audit.…", "oth…", "__consumer_offsets"])(
    "skips an ACL for the topics %s",
    (name) => expect(verdictOf(acl(name), options)).toBe("unselected"),
  );

  it("does not take * for a pattern of the topics that begin with _", () => {
    expect(verdictOf(acl("_confluent…"))).toBe("unselected");
    expect(verdictOf(acl("_confluent…"), { topics: ["_*"] })).toBe("copied");
  });

  it("follows the patterns of groups", () => {
    const verdicts = (groups: string[]) =>
      ["billing", "bill…", "*", "other"].map((name) => verdictOf(acl(name, { resourceType: GROUP }), { groups }));
    expect(verdicts(["billing"])).toEqual(["copied", "copied", "copied", "unselected"]);
    expect(new Set(verdicts([]))).toEqual(new Set(["unselected"]));
  });

  it("gives no administrator of the source a permission on this cluster", () => {
    const onCluster = (operation: number) => verdictOf(acl("kafka-cluster", { resourceType: CLUSTER, operation }));
    expect([AclOperation.ALL, AclOperation.ALTER].map(onCluster)).toEqual(["administrative", "administrative"]);
    expect(onCluster(AclOperation.IDEMPOTENT_WRITE)).toBe("copied");
    expect(verdictOf(acl("pay", { resourceType: TRANSACTIONAL_ID }))).toBe("copied");
  });

  it("reports an ACL that this cluster would reject", () => {
    expect(verdictOf(acl("orders", { principal: "alice" }))).toBe("invalid");
  });
});

describe("planAcls", () => {
  const here = (name: string, mirrors: string[], more?: Partial<MirrorAcl>): LocalAcl => {
    return { ...acl(name, more), id: name, mirrors };
  };
  const plan = (wanted: MirrorAcl[], local: LocalAcl[], deleted: string[] = []) => {
    const copied = local.flatMap(({ id, mirrors }) => (mirrors.includes("old") ? [id] : []));
    return planAcls({ name: "old", wanted, local, copied: [...copied, ...deleted] });
  };

  it("adds what is missing once, and removes only its own copies", () => {
    const local = [here("kept", ["old"]), here("gone", ["old"]), here("own", []), here("foreign", ["other"])];
    expect(plan([acl("kept"), acl("new"), acl("new")], local)).toEqual({ added: [acl("new")], removed: ["gone"] });
  });

  it("leaves a user's equal ACL to the user, and shares that of another mirror", () => {
    const local = [here("own", []), here("foreign", ["other"])];
    expect(plan([acl("own"), acl("foreign")], local)).toEqual({ added: [acl("foreign")], removed: [] });
  });

  it("restores a copy that was deleted here", () => {
    expect(plan([acl("orders")], [], ["former"])).toEqual({ added: [acl("orders")], removed: ["former"] });
  });

  it("adds denials first, and removes them last", () => {
    const deny = { permissionType: AclPermission.DENY };
    expect(plan([acl("a"), acl("b", deny)], [here("c", ["old"], deny), here("d", ["old"])])).toEqual({
      added: [acl("b", deny), acl("a")],
      removed: ["d", "c"],
    });
  });
});
