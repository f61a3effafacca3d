apiVersion: v2
name: moldau
description: A Kafka-compatible event streaming cluster, with a StatefulSet for each role and an optional operator
type: application
version: 0.8.0
appVersion: 0.8.0
# The gateways' preStop hook sleeps without a shell, which 1.30 is the first to do by default.
kubeVersion: ">=1.30.0-0"
keywords: [kafka, streaming]
