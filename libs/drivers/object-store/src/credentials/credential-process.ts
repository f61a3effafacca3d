// Source: AWS SDKs and Tools Reference Guide, "Process credential provider".
import { exec } from "node:child_process";
import { type Credentials, credentialsOf, jsonOf, type Lookup, sourceFailure } from "./credentials";

/** Runs a profile's `credential_process` in a shell, as AWS's SDK for JavaScript does. */
export async function fromProcess({ config, signal }: Lookup, profile: string, command: string): Promise<Credentials> {
  const source = `the credential_process of the profile ${profile}`;
  const output = await new Promise<string>((resolve, reject) => {
    const child = exec(command, { env: config.env, signal, windowsHide: true }, (error, stdout, stderr) => {
      if (!error) return resolve(stdout);
      // The error's own message repeats the command, which may contain a secret.
      const lastLine = stderr.trim().split("\n").at(-1)!.slice(0, 200);
      reject(sourceFailure(source, `it failed (${error.signal ?? error.code})${lastLine && `: ${lastLine}`}`));
    });
    child.stdin?.end();
  });
  const { Version, AccessKeyId, SecretAccessKey, SessionToken, Expiration } = jsonOf(source, output);
  if (Version !== 1) throw sourceFailure(source, 'its output must have "Version": 1');
  return credentialsOf(source, {
    id: AccessKeyId,
    secret: SecretAccessKey,
    token: SessionToken,
    expiration: Expiration,
  });
}
