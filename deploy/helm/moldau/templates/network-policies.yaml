{{- /* The peers of a rule for clients: all, or those of the values and the release's own pods. */}}
{{- define "moldau.clients" -}}
{{- with .Values.networkPolicy.clientsFrom }}
      from:
        - podSelector:
            matchLabels: {{- include "moldau.releaseLabels" $ | nindent 14 }}
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- end }}

{{- if .Values.networkPolicy.enabled }}
{{- $layout := include "moldau.layout" . | fromYaml }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ "egress") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.releaseLabels" . | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchLabels: {{- include "moldau.releaseLabels" . | nindent 14 }}
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
    {{- if include "moldau.isOpenShift" . }}
    {{- /* Policies see the port of the DNS pods, not that of their Service. */}}
    - ports: [{ port: 5353, protocol: UDP }, { port: 5353, protocol: TCP }]
      to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: openshift-dns }
    {{- end }}
    {{- with (.Values.tracing).endpoint }}
    - ports: [{ port: {{ regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" | default (hasPrefix "https" . | ternary 443 80) }} }]
    {{- end }}
    {{- with .Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ "nodes") | nindent 2 }}
spec:
  podSelector: {{- include "moldau.nodeSelector" . | nindent 4 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: {{ $layout.ports.rpc }} }]
      from:
        - podSelector: {{- include "moldau.nodeSelector" . | nindent 12 }}
    {{- with .Values.networkPolicy.adminFrom }}
    - ports: [{ port: {{ $layout.ports.admin }} }]
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- $sets := dict }}{{ include "moldau.findSets" (list $ $sets) }}
{{- range $sets.gateways }}
{{- $ := . }}
{{- $component := include "moldau.component" (list $ "gateway") }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ $component) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.roleLabels" (list $ "gateway") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: {{ $layout.ports.internal }}, endPort: {{ add $layout.ports.internal $layout.span }} }]
      {{- include "moldau.clients" . }}
    {{- if .Values.security.clientCertificates }}
    - ports: [{ port: {{ $layout.ports.mutual }}, endPort: {{ add $layout.ports.mutual $layout.span }} }]
      {{- include "moldau.clients" . }}
    {{- end }}
    {{- if include "moldau.isExternal" $ }}
    - ports: [{ port: {{ $layout.ports.external }}, endPort: {{ add $layout.ports.external $layout.span }} }]
    {{- end }}
{{- end }}
{{- range $role := include "moldau.httpRoles" . | fromJsonArray }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ $role) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.roleLabels" (list $ $role) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: {{ include "moldau.port" $role }} }]
      {{- include "moldau.clients" $ }}
    {{- if and (eq $role "sql") $.Values.sql.postgres }}
    - ports: [{ port: {{ include "moldau.port" "postgres" }} }]
      {{- include "moldau.clients" $ }}
    {{- end }}
    {{- if and $.Values.podMonitor.enabled $.Values.networkPolicy.clientsFrom $.Values.networkPolicy.adminFrom (has $role (list "sql" "connect")) }}
    - ports: [{ port: {{ include "moldau.port" $role }} }]
      from: {{- toYaml $.Values.networkPolicy.adminFrom | nindent 8 }}
    {{- end }}
{{- end }}
{{- range $role := list "controller" "broker" }}
{{- if and (include "moldau.usesBucket" (list $ $role)) ($.Values.tieredStorage).egress }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ (print $role "-bucket")) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.roleLabels" (list $ $role) | nindent 6 }}
  policyTypes: [Egress]
  egress: {{- toYaml $.Values.tieredStorage.egress | nindent 4 }}
{{- end }}
{{- end }}
{{- if (.Values.operator).enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ "operator-metrics") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.roleLabels" (list $ "operator") | nindent 6 }}
  policyTypes: [Ingress]
  {{- with .Values.networkPolicy.adminFrom }}
  ingress:
    - ports: [{ port: {{ $layout.ports.admin }} }]
      from: {{- toYaml . | nindent 8 }}
  {{- end }}
{{- end }}
{{- if and .Values.connect.enabled .Values.connect.egress }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "moldau.metadata" (list $ "connect-egress") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.roleLabels" (list $ "connect") | nindent 6 }}
  policyTypes: [Egress]
  egress: {{- toYaml .Values.connect.egress | nindent 4 }}
{{- end }}
{{- end }}
