import { automaticProcessCount, heapOptions, resourceLimits } from "./resource-limits";

const MB = 1024 * 1024;
const limitsOf = (files: Record<string, string>) => resourceLimits((path) => (files[path] ? `${files[path]}\n` : ""));
const V2 = "30 25 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate";

it("finds the lowest limits above a systemd unit", () => {
  const limits = limitsOf({
    "/proc/self/cgroup": "0::/work.slice/moldau.service",
    "/proc/self/mountinfo": V2,
    "/sys/fs/cgroup/work.slice/cpu.max": "250000 100000",
    "/sys/fs/cgroup/work.slice/memory.max": String(900 * MB),
    "/sys/fs/cgroup/work.slice/moldau.service/cpu.max": "max 100000",
    "/sys/fs/cgroup/work.slice/moldau.service/memory.max": String(2000 * MB),
    "/sys/fs/cgroup/work.slice/moldau.service/memory.high": "max",
  });
  expect(limits).toEqual({ cores: 2.5, memoryBytes: 900 * MB });
});

it("reads version 1 in a container, whose mounts begin at its own group", () => {
  const limits = limitsOf({
    "/proc/self/cgroup": "5:memory:/docker/abc\n4:cpuset:/other\n3:cpu,cpuacct:/docker/abc",
    "/proc/self/mountinfo": [
      "40 32 0:30 /docker/abc /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct",
      "41 32 0:33 /docker/abc /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory",
    ].join("\n"),
    "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "50000",
    "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000",
    "/sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712",
  });
  expect(limits).toEqual({ cores: 0.5, memoryBytes: Infinity });
});

it("finds no limits without /proc", () => {
  expect(limitsOf({})).toEqual({ cores: Infinity, memoryBytes: Infinity });
});

it.each([
  [Infinity, Infinity, 64],
  [2.5, Infinity, 3],
  [0.1, Infinity, 1],
  [16, 1024, 4],
  [16, 100, 1],
])("with %d of 64 cores and %d MB, auto is %d processes", (cores, memoryMb, expected) => {
  expect(automaticProcessCount({ cores, memoryBytes: memoryMb * MB }, 64)).toBe(expected);
});

it("divides a memory limit among the heaps, unless the user has chosen a size", () => {
  const limits = { cores: 4, memoryBytes: 800 * MB };
  expect([1, 3, 20].flatMap((count) => heapOptions(count, limits, []))).toEqual(
    [400, 200, 128].map((mb) => `--max-old-space-size=${mb}`),
  );
  expect(heapOptions(3, limits, ["--enable-source-maps --max_old_space_size=99"])).toEqual([]);
  expect(heapOptions(3, { cores: 4, memoryBytes: Infinity }, [])).toEqual([]);
});
