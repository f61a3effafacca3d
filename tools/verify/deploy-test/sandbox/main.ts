// The first process of a sandbox.
import assert from "node:assert/strict";
import { checkCompose } from "../containers/check-compose";
import { checkImage } from "../containers/check-image";
import { checkTerminal } from "../containers/check-terminal";
import { checkUnits } from "../containers/check-units";
import { checkKubernetes } from "../kubernetes/check-kubernetes";
import { checkUpgrades } from "../kubernetes/check-upgrades";
import { checkKubelets } from "../kubelets/check-kubelets";
import { checkOperator } from "../operator/check-operator";
import { checkTeams } from "../operator/check-teams";
import { Network } from "./network";
import type { Task } from "./sandbox";

assert.equal(process.pid, 1, "this changes mounts and routes, so it runs in a sandbox only: npm run verify -- deploy");
const task = JSON.parse(process.argv[2]!) as Task;
const parts = {
  image: checkImage,
  terminal: checkTerminal,
  compose: checkCompose,
  systemd: checkUnits,
  kubernetes: checkKubernetes,
  upgrades: checkUpgrades,
  operator: checkOperator,
  teams: checkTeams,
  kubelets: checkKubelets,
};

void Network.create(task.directory)
  .then((network) => parts[task.part](task, network))
  .then(() => process.exit(0));
