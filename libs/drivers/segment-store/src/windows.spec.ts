// The store's tests under the file system rules of Windows. Tests with many runs vary the rules from run to run instead.
import "./cleaner/clean-log.spec";
import "./cleaner/crash.spec";
import "./cleaner/kafka-cleaned.spec";
import "./log/partition-log.spec";
import "./log/set-aside.spec";
import "./recovery/recovery.spec";
import "./store/full-disk.spec";
import "./store/log-store.spec";
import { useSystem } from "./testing/harness";

useSystem("windows");
