import { useState } from "preact/hooks";
import { Field, Form } from "../parts/forms";
import { logIn } from "../state/api";

export function Login() {
  const [byToken, setByToken] = useState(false);
  return (
    <>
      <p>Log in as a user of this cluster. You will see what your ACLs allow.</p>
      <Form
        action="Log in"
        submit={(field) =>
          logIn(byToken ? { token: field("token") } : { user: field("user"), password: field("password") })
        }
      >
        {byToken ? (
          <Field label="OAuth token" name="token" type="password" required />
        ) : (
          <>
            <Field label="User" name="user" autocomplete="username" required autofocus />
            <Field label="Password" name="password" type="password" autocomplete="current-password" required />
          </>
        )}
      </Form>
      <button class="quiet" onClick={() => setByToken(!byToken)}>
        {byToken ? "Use a password" : "Use a token"}
      </button>
    </>
  );
}
