import { operationsOn } from "@moldau/base";
import { type AclRow, resourceLabel, type UserRow } from "@moldau/console-api";
import { useState } from "preact/hooks";
import { Badge, Heading, Tabs } from "../parts/basics";
import { Change, Choice, Field, type Fields } from "../parts/forms";
import { type Column, List } from "../parts/table";
import { write } from "../state/api";
import { href, useRoute } from "../state/route";
import { visible } from "../text/layout";
import { count } from "../text/units";

const Password = () => <Field label="Password" name="password" type="password" autocomplete="new-password" required />;

const userColumns: Column<UserRow>[] = [
  { title: "User", look: "long", cell: ({ user }) => user },
  { title: "Mechanism", look: "long", cell: ({ mechanism }) => mechanism },
  { title: "Iterations", cell: ({ iterations }) => count(iterations) },
  {
    title: "Rights",
    cell: ({ user }) => <a href={href(["access", "acls"], { principal: `User:${user}` })}>ACLs</a>,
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

function resourceOf(acl: AclRow) {
  const [words, name] = resourceLabel(acl);
  return (
    <>
      {words} {name !== undefined && <code>{visible(name)}</code>}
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
  { title: "From", cell: ({ host }) => (host === "*" ? <span class="muted">anywhere</span> : host) },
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
    principal: field("principal").trim(),
    host: field("host").trim() || "*",
    permission: field("permission"),
    operation: field("operation"),
    resourceType: field("resourceType"),
    patternType: field("patternType"),
    resourceName: field("resourceType") === "cluster" ? "kafka-cluster" : field("resourceName").trim(),
  });
}

/** The fields of a new ACL. They offer only what has an effect on the chosen type of resource. */
function AclFields() {
  const [type, setType] = useState<keyof typeof operationsOn>("topic");
  return (
    <>
      <div class="fields">
        <Field label="Principal" name="principal" placeholder="User:alice" required />
        <Field label="From address" name="host" placeholder="anywhere" />
        <Choice label="Permission" name="permission" options={["allow", "deny"]} />
        <Choice
          label="Resource"
          name="resourceType"
          options={Object.keys(operationsOn)}
          onChoose={(chosen) => setType(chosen as typeof type)}
        />
        <Choice label="Operation" name="operation" options={[...operationsOn[type], "all"]} />
        <Choice
          label="Pattern"
          name="patternType"
          options={type === "cluster" ? ["literal"] : ["literal", "prefixed"]}
        />
      </div>
      {type !== "cluster" && (
        <Field label="Name" name="resourceName" placeholder="orders, orders-*, or * for all" required />
      )}
    </>
  );
}

export function AccessPage({ tab }: { tab: string | undefined }) {
  const { principal } = useRoute().query;
  return (
    <>
      <Heading title="Users and ACLs" note="SCRAM users and ACLs. Super users need no ACLs.">
        {tab === "acls" ? (
          <Change isMain label="Add ACL" action="Save" submit={addAcl}>
            <AclFields />
          </Change>
        ) : (
          <Change
            isMain
            label="Add user"
            action="Save"
            submit={(field) =>
              write("user", {
                user: field("user").trim(),
                mechanism: field("mechanism"),
                password: field("password"),
                isNew: true,
              })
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
              params={{ principal }}
              notice={() =>
                principal && (
                  <p class="notice">
                    These are the ACLs of {visible(principal)}. Those of User:* also apply.{" "}
                    <a href={href(["access", "acls"])}>Show all ACLs</a>
                  </p>
                )
              }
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
