import { nodeDisk } from "./node-disk";
import { idleFilesOf } from "./open-files";

const limits = (soft: string) => `Limit                     Soft Limit           Hard Limit           Units
Max processes             96293                96293                processes
Max open files            ${soft.padEnd(20)} 1048576              files
Max locked memory         8388608              8388608              bytes
`;

it.each([
  ["a quarter of what is allowed", "20000", 5_000],
  ["a quarter of a low limit too", "300", 75],
  ["no more than is useful", "1048576", 16_384],
  ["no more than is useful without a limit either", "unlimited", 16_384],
])("keeps open %s", (_, soft, expected) => expect(idleFilesOf(limits(soft))).toBe(expected));

it("stays far below any usual limit if it is unknown", () => expect(idleFilesOf("")).toBe(512));

it("reads the system's limit", () => expect(nodeDisk.idleFilesMax!()).toBeGreaterThanOrEqual(16));
