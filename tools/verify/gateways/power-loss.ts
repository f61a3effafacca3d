import { installPython, python } from "../conformance/python.mjs";
import { PASSWORD, type Site } from "./site";
import { expectPrompt } from "./steady-producers";

/** To its clients, a suspended gateway is a machine without power. */
export async function checkPowerLoss(site: Site): Promise<string> {
  installPython(console.log);
  const { program } = await site.start("gateway");
  return expectPrompt({ python, client: site.client(), caFile: site.caFile, password: PASSWORD }, async () =>
    program.child.kill("SIGSTOP"),
  );
}
