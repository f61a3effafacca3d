import { until } from "../../../support/cluster";
import { Stage } from "./stage";

it("a shell command has stopped only when the program that it started has", async () => {
  const stage = new Stage({ brief: true, keep: false, install: false, suites: new Map() });
  const server = `
    process.on("SIGTERM", () => setTimeout(() => (console.log("closed"), process.exit()), 300));
    setInterval(() => undefined, 1000);
    console.log("ready");`;
  try {
    // With a second command, no shell replaces itself by the first.
    const program = stage.shell('"$NODE" -e "$SERVER"; true', { NODE: process.execPath, SERVER: server });
    await until("it is ready", () => program.output().includes("ready"));
    await program.stop();
    expect(program.output()).toContain("closed");
  } finally {
    await stage.close();
  }
}, 60_000);
