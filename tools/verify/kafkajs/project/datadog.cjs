// Datadog's own tracer, which prints its spans. Everything by which it would reach another system is off.
Object.assign(process.env, {
  DD_TRACE_AGENT_URL: process.argv.at(-1),
  DD_INSTRUMENTATION_TELEMETRY_ENABLED: "false",
  DD_REMOTE_CONFIGURATION_ENABLED: "false",
  DD_CRASHTRACKING_ENABLED: "false",
  DD_FEATURE_FLAGS_ENABLED: "false",
  DD_RUNTIME_METRICS_ENABLED: "false",
  DD_TRACE_STATS_COMPUTATION_ENABLED: "false",
  DD_TRACE_STARTUP_LOGS: "false",
  DD_APPSEC_ENABLED: "false",
  DD_PROFILING_ENABLED: "false",
});
require("dd-trace").init({ experimental: { exporter: "log" } });
