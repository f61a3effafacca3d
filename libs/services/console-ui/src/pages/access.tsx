import { aclOperations, aclResourceTypes, type AclRow, type UserRow } from "@moldau/console-api";
import { Badge, Heading, Tabs } from "../parts/basics";
import { Change, Choice, Field, type Fields } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { count } from "../text/units";

const Password = () => <Field label="Password" name="password" type="password" autocomplete="new-password" required />;

const userColumns: Column<UserRow>[] = [
  { title: "User", look: "long", cell: ({ user }) => user },
  { title: "Mechanism", look: "long", cell: ({ mechanism }) => mechanism },
  { title: "Iterations", look: "minor", cell: ({ iterations }) => count(iterations) },
  {
    title: "Rights",
    look: "minor",
    cell: ({ user }) => <a href={href(["access", "acls"], { q: `User:${user}` })}>ACLs</a>,
  },
  {
    title: "",
    look: "actions",
    cell: ({ user, mechanism }) => (
      <>
        <Change
          label="Password"
          title={`New password for ${user}`}
          action="Save"
          submit={(field) => write("user", { user, mechanism, password: field("password") })}
        >
          <Password />
        </Change>
        <Change
          isDangerous
          label="Remove"
          title={`Remove ${user}`}
          submit={() => write("user", { user, mechanism, password: null })}
        >
          <p>This user will no longer log in with {mechanism}. Its ACLs stay.</p>
        </Change>
      </>
    ),
  },
];

function resourceOf({ resourceType, resourceName, patternType }: AclRow) {
  if (resourceType === "cluster") return "the cluster";
  if (resourceName === "*" && patternType === "literal") return `every ${resourceType}`;
  return (
    <>
      {patternType === "prefixed" ? `${resourceType}s that begin with` : resourceType}{" "}
      <code>{visible(resourceName)}</code>
    </>
  );
}

const aclColumns: Column<AclRow>[] = [
  {
    title: "Principal",
    look: "long",
    cell: ({ principal }) =>
      visible(principal)
        // A long principal, such as the name in a certificate, may wrap after each colon and comma.
        .split(/(?<=[:,])/)
        .map((part) => [part, <wbr />]),
  },
  {
    title: "Right",
    look: "long",
    cell: ({ permission, operation }) => (
      <>
        <Badge tone={permission === "allow" ? "good" : "bad"}>{permission}</Badge> {operation}
      </>
    ),
  },
  { title: "Resource", look: "long", cell: resourceOf },
  { title: "From", look: "minor", cell: ({ host }) => (host === "*" ? <span class="muted">anywhere</span> : host) },
  {
    title: "",
    look: "actions",
    cell: (acl) => (
      <Change isDangerous label="Remove" title="Remove ACL" submit={() => write("remove-acl", acl)}>
        <p>
          {acl.principal}: {acl.permission} {acl.operation} on {resourceOf(acl)}
        </p>
      </Change>
    ),
  },
];

function addAcl(field: Fields): Promise<void> {
  return write("add-acl", {
    principal: field("principal").includes(":") ? field("principal") : `User:${field("principal")}`,
    host: field("host") || "*",
    permission: field("permission"),
    operation: field("operation"),
    resourceType: field("resourceType"),
    patternType: field("patternType"),
    resourceName: field("resourceType") === "cluster" ? "kafka-cluster" : field("resourceName"),
  });
}

export function AccessPage({ tab }: { tab: string | undefined }) {
  return (
    <>
      <Heading title="Users and ACLs" note="SCRAM users and ACLs. Super users need no ACLs.">
        {tab === "acls" ? (
          <Change isMain label="Add ACL" action="Save" submit={addAcl}>
            <div class="fields">
              <Field label="Principal" name="principal" placeholder="User:alice" required />
              <Field label="From address" name="host" placeholder="anywhere" />
              <Choice label="Permission" name="permission" options={["allow", "deny"]} />
              <Choice label="Operation" name="operation" options={aclOperations} />
              <Choice label="Resource" name="resourceType" options={aclResourceTypes} />
              <Choice label="Pattern" name="patternType" options={["literal", "prefixed"]} />
            </div>
            <Field label="Name" name="resourceName" placeholder="orders, or * for all" />
          </Change>
        ) : (
          <Change
            isMain
            label="Add user"
            action="Save"
            submit={(field) =>
              write("user", { user: field("user"), mechanism: field("mechanism"), password: field("password") })
            }
          >
            <Field label="Name" name="user" required />
            <Password />
            <Choice label="Mechanism" name="mechanism" options={["SCRAM-SHA-512", "SCRAM-SHA-256"]} />
          </Change>
        )}
      </Heading>
      <Tabs
        base={["access"]}
        current={tab}
        of={{
          Users: (
            <List
              name="users"
              params={{}}
              columns={userColumns}
              keyOf={({ user, mechanism }) => `${mechanism} ${user}`}
              empty={
                <>
                  No accounts. <code>moldau up --secure</code> starts a cluster with authentication.
                </>
              }
            />
          ),
          ACLs: (
            <List
              name="acls"
              noun="ACLs"
              params={{}}
              columns={aclColumns}
              keyOf={(acl) => JSON.stringify(acl)}
              empty="No ACLs yet."
            />
          ),
        }}
      />
    </>
  );
}
