{{/* Templates whose argument is a list take (list $ ROLE). */}}

{{/*
Ports and node ids. Clients reach node n at a bootstrap port + n, so the ids of brokers and coordinators stay within `span`, and the
ranges below the admin port and the system's ephemeral ports.
*/}}
{{- define "moldau.layout" -}}
ports: { internal: 9092, admin: 9644, mutual: 10092, rpc: 19092, external: 29092, registry: 8081, rest: 8082, connect: 8083, sql: 8088, postgres: 5432 }
firstId: { broker: 1, coordinator: 401, controller: 1001, gateway: 2001 }
span: 500
{{- end }}

{{- define "moldau.port" -}}
{{ get (include "moldau.layout" . | fromYaml).ports . }}
{{- end }}

{{- define "moldau.firstId" -}}
{{ get (include "moldau.layout" . | fromYaml).firstId . }}
{{- end }}

{{/* The roles that are nodes of the cluster, its HTTP services that are enabled, and both: each as a JSON list. */}}
{{- define "moldau.nodeRoles" -}}
["controller", "broker", "coordinator", "gateway"]
{{- end }}

{{- define "moldau.httpRoles" -}}
{{- $enabled := list }}
{{- range list "registry" "rest" "sql" "connect" }}{{ if (get $.Values .).enabled }}{{ $enabled = append $enabled . }}{{ end }}{{ end }}
{{- toJson $enabled }}
{{- end }}

{{/* "true" or empty: whether a role reads a properties file. The registry and the REST proxy take flags. */}}
{{- define "moldau.hasFile" -}}
{{- if not (has . (list "registry" "rest")) }}true{{ end }}
{{- end }}

{{- define "moldau.roles" -}}
{{ concat (include "moldau.nodeRoles" . | fromJsonArray) (include "moldau.httpRoles" . | fromJsonArray) | toJson }}
{{- end }}

{{- define "moldau.releaseLabels" -}}
app.kubernetes.io/name: moldau
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "moldau.roleLabels" -}}
{{ include "moldau.releaseLabels" (first .) }}
app.kubernetes.io/component: {{ include "moldau.component" . }}
{{- end }}

{{- define "moldau.nodeSelector" -}}
{{- $components := include "moldau.nodeRoles" . | fromJsonArray }}
{{- range $name, $_ := .Values.gatewayPools }}{{ $components = append $components (print "pool-" $name) }}{{ end -}}
matchLabels: {{- include "moldau.releaseLabels" . | nindent 2 }}
matchExpressions:
  - { key: app.kubernetes.io/component, operator: In, values: {{ toJson $components }} }
{{- end }}

{{/* Of the object RELEASE-SUFFIX, from (list $ SUFFIX). */}}
{{- define "moldau.metadata" -}}
{{- $ := first . -}}
name: {{ list $.Release.Name (last .) | compact | join "-" | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels: {{- include "moldau.releaseLabels" $ | nindent 2 }}
{{- end }}

{{/* "true" or empty. */}}
{{- define "moldau.isOpenShift" -}}
{{- $given := toString .Values.openShift }}
{{- if or (eq $given "true") (and (ne $given "false") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}true{{ end }}
{{- end }}

{{- define "moldau.zone" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "moldau.bootstrap" -}}
{{ .Release.Name }}{{ with .Pool }}-pool-{{ . }}{{ end }}.{{ include "moldau.zone" . }}:{{ include "moldau.port" "internal" }}
{{- end }}

{{- define "moldau.mutualTlsBootstrap" -}}
{{ regexReplaceAll "[0-9]+$" (include "moldau.bootstrap" .) (include "moldau.port" "mutual") }}
{{- end }}

{{/* The address that a gateway advertises for the listener with this port, from (list $ PORT). */}}
{{- define "moldau.gatewayAddress" -}}
{{- $ := first . }}
{{- if $.Values.gateway.servicePerPod }}${env:POD_NAME}{{ else }}{{ $.Release.Name }}{{ with $.Pool }}-pool-{{ . }}{{ end }}{{ end -}}
.{{ include "moldau.zone" $ }}:{{ include "moldau.port" (last .) }}
{{- end }}

{{/* "true" or empty: whether the gateways of any pool have `servicePerPod`. */}}
{{- define "moldau.hasServicePerPod" -}}
{{- $isSet := .Values.gateway.servicePerPod }}
{{- range .Values.gatewayPools }}{{ $isSet = or $isSet .servicePerPod }}{{ end }}
{{- if $isSet }}true{{ end }}
{{- end }}

{{/* A StatefulSet cannot gain or lose volumes, so SQL servers with volumes have a separate one. */}}
{{- define "moldau.setSuffix" -}}
{{ include "moldau.component" . }}{{ if and (eq (last .) "sql") (first .).Values.sql.storage }}-disk{{ end }}
{{- end }}

{{- define "moldau.url" -}}
{{- $ := first . -}}
{{ ternary "https" "http" $.Values.security.enabled }}://{{ $.Release.Name }}-{{ last . }}.{{ include "moldau.zone" $ }}:{{ include "moldau.port" (last .) }}
{{- end }}

{{- define "moldau.externalPort" -}}
{{ .Values.external.port | default (get (dict "LoadBalancer" 9092 "NodePort" 30092 "TLSRoute" 443) .Values.external.type) }}
{{- end }}

{{- define "moldau.adminSecret" -}}
{{ .Values.security.adminSecret | default (print .Release.Name "-admin") }}
{{- end }}

{{/* Annotations of what outlives the release: the data, and the password that belongs to them. */}}
{{- define "moldau.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end }}
