{{/* What the operator and the hooks know about the release, as JSON. apps/operator/src/core/release.ts has the types. */}}

{{- define "moldau.topology" -}}
{{ dict "controllers" (int .Values.controller.replicas) "brokers" (int .Values.broker.replicas) "isSecured" .Values.security.enabled | toJson }}
{{- end }}

{{- define "moldau.release" -}}
{{- $described := list }}
{{- $sets := dict }}{{ include "moldau.findSets" (list $ $sets) }}
{{- range $sets.all }}
{{- $ := first . }}
{{- $role := last . }}
{{- $set := dict "name" (print $.Release.Name "-" (include "moldau.setSuffix" .)) "role" $role }}
{{- with and (not $.Pool) (include "moldau.firstId" $role) }}{{ $_ := set $set "firstId" (int .) }}{{ end }}
{{- with (get $.Values $role).storage }}{{ $set = merge $set (dict "size" .size "templateSize" (include "moldau.templateSize" (list $ $role))) }}{{ end }}
{{- $described = append $described $set }}
{{- end }}
{{- $release := dict "name" .Release.Name "namespace" .Release.Namespace "bootstrap" (include "moldau.bootstrap" .) "sets" $described }}
{{- merge (include "moldau.topology" . | fromJson) $release | toJson }}
{{- end }}

{{- define "moldau.upgradeSettings" -}}
{{- $configurations := list }}
{{- $sets := dict }}{{ include "moldau.findSets" (list $ $sets) }}
{{- range $sets.all }}
{{- $ := first . }}
{{- $role := last . }}
{{- if include "moldau.hasFile" $role }}
{{- $own := deepCopy $.Values.pods }}
{{- range $key, $value := get $.Values $role }}{{ $_ := set $own $key $value }}{{ end }}
{{- $env := list }}
{{- range include "moldau.environment" (list $ $role $own) | fromYamlArray }}
{{- $env = append $env (pick . "name" "value") }}
{{- end }}
{{- $name := print $.Release.Name "-" (include "moldau.setSuffix" .) }}
{{- $configurations = append $configurations (dict "set" $name "role" $role "properties" (include "moldau.properties" .) "env" $env) }}
{{- end }}
{{- end }}
{{- $own := dict "configurations" $configurations }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-broker") }}{{ $_ := set $own "installedBrokers" .spec.replicas }}{{ end }}
{{- merge (include "moldau.release" . | fromJson) $own | toJson }}
{{- end }}

{{- define "moldau.operatorSettings" -}}
{{- $values := include "moldau.operatorValues" . | fromYaml }}
{{- $own := pick $values "patienceSeconds" "resyncSeconds" "namespaces" "watchSecrets" }}
{{- with $values.namespaceSelector }}{{ $own = merge $own (dict "namespaceSelector" . "selected" ($values.selected | default dict)) }}{{ end }}
{{- $_ := set $own "namespaces" (include "moldau.grants" . | fromJson) }}
{{- $_ := set $own "formerNamespaces" (include "moldau.formerNamespaces" . | fromJsonArray) }}
{{- /* Without this, the image of 0.7 polls instead of watching. */}}
{{- $_ := set $own "mayWatch" true }}
{{- /* Without this, the image of 0.7 does not record that the cluster exists. */}}
{{- $_ := set $own "guardsCreation" true }}
{{- $_ := set $own "certificates" dict }}
{{- if and .Values.security.enabled (eq .Values.security.certificates "operator") }}
{{- range $part, $spec := include "moldau.certificates" . | fromJson }}
{{- $_ := set $own.certificates (print $.Release.Name "-" $part "-tls") (omit $spec "usages" "issuerRef") }}
{{- end }}
{{- end }}
{{- if .Values.security.clientCertificates }}{{ $_ := set $own "mutualTlsBootstrap" (include "moldau.mutualTlsBootstrap" .) }}{{ end }}
{{- $_ := set $own "services" dict }}
{{- range without (include "moldau.httpRoles" . | fromJsonArray) "rest" }}{{ $_ := set $own.services . (include "moldau.url" (list $ .)) }}{{ end }}
{{- $superUsers := list "User:admin" }}
{{- range concat (list .Values .Values.controller .Values.broker .Values.coordinator .Values.gateway) (values (.Values.gatewayPools | default dict)) }}
{{- range get (.config | default dict) "super.users" | splitList ";" }}{{ $superUsers = append $superUsers (trim .) }}{{ end }}
{{- end }}
{{- $_ := set $own "superUsers" ($superUsers | compact | uniq | sortAlpha) }}
{{- merge (include "moldau.release" . | fromJson) $own | toJson }}
{{- end }}
