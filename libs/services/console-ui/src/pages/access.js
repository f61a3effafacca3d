import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { aclOperations, aclResourceTypes } from "@moldau/console-api";
import { Badge, Heading, Tabs } from "../parts/basics";
import { Change, Choice, Field } from "../parts/forms";
import { List } from "../parts/table";
import { write } from "../state/api";
import { href } from "../state/route";
import { visible } from "../text/layout";
import { count } from "../text/units";
const Password = () => _jsx(Field, { label: "Password", name: "password", type: "password", autocomplete: "new-password", required: true });
const userColumns = [
    { title: "User", look: "long", cell: ({ user }) => user },
    { title: "Mechanism", look: "long", cell: ({ mechanism }) => mechanism },
    { title: "Iterations", look: "minor", cell: ({ iterations }) => count(iterations) },
    {
        title: "Rights",
        look: "minor",
        cell: ({ user }) => _jsx("a", { href: href(["access", "acls"], { q: `User:${user}` }), children: "ACLs" }),
    },
    {
        title: "",
        look: "actions",
        cell: ({ user, mechanism }) => (_jsxs(_Fragment, { children: [_jsx(Change, { label: "Password", title: `New password for ${user}`, action: "Save", submit: (field) => write("user", { user, mechanism, password: field("password") }), children: _jsx(Password, {}) }), _jsx(Change, { isDangerous: true, label: "Remove", title: `Remove ${user}`, submit: () => write("user", { user, mechanism, password: null }), children: _jsxs("p", { children: ["This user will no longer log in with ", mechanism, ". Its ACLs stay."] }) })] })),
    },
];
function resourceOf({ resourceType, resourceName, patternType }) {
    if (resourceType === "cluster")
        return "the cluster";
    if (resourceName === "*" && patternType === "literal")
        return `every ${resourceType}`;
    return (_jsxs(_Fragment, { children: [patternType === "prefixed" ? `${resourceType}s that begin with` : resourceType, " ", _jsx("code", { children: visible(resourceName) })] }));
}
const aclColumns = [
    {
        title: "Principal",
        look: "long",
        cell: ({ principal }) => visible(principal)
            .split(/(?<=[:,])/)
            .map((part) => [part, _jsx("wbr", {})]),
    },
    {
        title: "Right",
        look: "long",
        cell: ({ permission, operation }) => (_jsxs(_Fragment, { children: [_jsx(Badge, { tone: permission === "allow" ? "good" : "bad", children: permission }), " ", operation] })),
    },
    { title: "Resource", look: "long", cell: resourceOf },
    { title: "From", look: "minor", cell: ({ host }) => (host === "*" ? _jsx("span", { class: "muted", children: "anywhere" }) : host) },
    {
        title: "",
        look: "actions",
        cell: (acl) => (_jsx(Change, { isDangerous: true, label: "Remove", title: "Remove ACL", submit: () => write("remove-acl", acl), children: _jsxs("p", { children: [acl.principal, ": ", acl.permission, " ", acl.operation, " on ", resourceOf(acl)] }) })),
    },
];
function addAcl(field) {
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
export function AccessPage({ tab }) {
    return (_jsxs(_Fragment, { children: [_jsx(Heading, { title: "Users and ACLs", note: "SCRAM users and ACLs. Super users need no ACLs.", children: tab === "acls" ? (_jsxs(Change, { isMain: true, label: "Add ACL", action: "Save", submit: addAcl, children: [_jsxs("div", { class: "fields", children: [_jsx(Field, { label: "Principal", name: "principal", placeholder: "User:alice", required: true }), _jsx(Field, { label: "From address", name: "host", placeholder: "anywhere" }), _jsx(Choice, { label: "Permission", name: "permission", options: ["allow", "deny"] }), _jsx(Choice, { label: "Operation", name: "operation", options: aclOperations }), _jsx(Choice, { label: "Resource", name: "resourceType", options: aclResourceTypes }), _jsx(Choice, { label: "Pattern", name: "patternType", options: ["literal", "prefixed"] })] }), _jsx(Field, { label: "Name", name: "resourceName", placeholder: "orders, or * for all" })] })) : (_jsxs(Change, { isMain: true, label: "Add user", action: "Save", submit: (field) => write("user", { user: field("user"), mechanism: field("mechanism"), password: field("password") }), children: [_jsx(Field, { label: "Name", name: "user", required: true }), _jsx(Password, {}), _jsx(Choice, { label: "Mechanism", name: "mechanism", options: ["SCRAM-SHA-512", "SCRAM-SHA-256"] })] })) }), _jsx(Tabs, { base: ["access"], current: tab, of: {
                    Users: (_jsx(List, { name: "users", params: {}, columns: userColumns, keyOf: ({ user, mechanism }) => `${mechanism} ${user}`, empty: _jsxs(_Fragment, { children: ["No accounts. ", _jsx("code", { children: "moldau up --secure" }), " starts a cluster with authentication."] }) })),
                    ACLs: (_jsx(List, { name: "acls", noun: "ACLs", params: {}, columns: aclColumns, keyOf: (acl) => JSON.stringify(acl), empty: "No ACLs yet." })),
                } })] }));
}
//# sourceMappingURL=access.js.map