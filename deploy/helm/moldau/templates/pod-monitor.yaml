{{- if .Values.podMonitor.enabled }}
{{- $name := .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "moldau.metadata" (list $ "") | nindent 2 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector: {{- include "moldau.nodeSelector" . | nindent 4 }}
  jobLabel: app.kubernetes.io/name
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      interval: {{ .Values.podMonitor.interval }}
      {{- if .Values.security.enabled }}
      scheme: https
      tlsConfig:
        serverName: moldau
        ca: { secret: { name: {{ $name }}-monitor-tls, key: ca.crt } }
        cert: { secret: { name: {{ $name }}-monitor-tls, key: tls.crt } }
        keySecret: { name: {{ $name }}-monitor-tls, key: tls.key }
      {{- end }}
      {{- /* Strimzi's dashboards filter by these. They are not labels of the pods, which its operator would take for its own. */}}
      relabelings:
        - { targetLabel: strimzi_io_cluster, replacement: {{ quote $name }} }
        - { targetLabel: strimzi_io_kind, replacement: Kafka }
        - { targetLabel: strimzi_io_name, replacement: {{ $name }}-kafka }
        - { targetLabel: strimzi_io_pool_name, sourceLabels: [__meta_kubernetes_pod_container_name] }
        - { targetLabel: kubernetes_pod_name, sourceLabels: [__meta_kubernetes_pod_name] }
        - { targetLabel: node_name, sourceLabels: [__meta_kubernetes_pod_node_name] }
        - { targetLabel: node_ip, sourceLabels: [__meta_kubernetes_pod_host_ip] }
{{- if (.Values.operator).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "moldau.metadata" (list $ "operator") | nindent 2 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "moldau.roleLabels" (list $ "operator") | nindent 6 }}
  jobLabel: app.kubernetes.io/component
  podMetricsEndpoints:
    - { port: admin, path: /metrics, interval: {{ .Values.podMonitor.interval }} }
{{- end }}
{{- range $role := list "sql" "connect" }}
{{- $own := get $.Values $role }}
{{- if $own.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "moldau.metadata" (list $ $role) | nindent 2 }}
    {{- with $.Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "moldau.roleLabels" (list $ $role) | nindent 6 }}
  jobLabel: app.kubernetes.io/component
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: {{ $.Values.podMonitor.interval }}
      {{- if $.Values.security.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}-{{ $role }}
        ca: { secret: { name: {{ $name }}-{{ $role }}-tls, key: ca.crt } }
      {{- if eq $role "connect" }}
      {{- $secret := required "connect.metricsSecret is not set: Prometheus needs a user to read Connect's metrics" $own.metricsSecret }}
      basicAuth:
        username: { name: {{ $secret }}, key: username }
        password: { name: {{ $secret }}, key: password }
      {{- end }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
