import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "preact/jsx-runtime";
import { useState } from "preact/hooks";
import { Field, Form } from "../parts/forms";
import { logIn } from "../state/api";
export function Login() {
    const [byToken, setByToken] = useState(false);
    return (_jsxs(_Fragment, { children: [_jsx("p", { children: "Log in as a user of this cluster. You will see what your ACLs allow." }), _jsx(Form, { action: "Log in", submit: (field) => logIn(byToken ? { token: field("token") } : { user: field("user"), password: field("password") }), children: byToken ? (_jsx(Field, { label: "OAuth token", name: "token", type: "password", required: true })) : (_jsxs(_Fragment, { children: [_jsx(Field, { label: "User", name: "user", autocomplete: "username", required: true, autofocus: true }), _jsx(Field, { label: "Password", name: "password", type: "password", autocomplete: "current-password", required: true })] })) }), _jsx("button", { class: "quiet", onClick: () => setByToken(!byToken), children: byToken ? "Use a password" : "Use a token" })] }));
}
//# sourceMappingURL=login.js.map