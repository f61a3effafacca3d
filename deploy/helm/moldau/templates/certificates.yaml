{{/* The names in each certificate, as JSON. */}}
{{- define "moldau.certificates" -}}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}
{{- $zone := include "moldau.zone" . }}
{{- $external := .Values.external }}
{{- $wanted := dict }}
{{- range append (include "moldau.nodeRoles" . | fromJsonArray) "monitor" }}
{{- $usages := list "digital signature" "server auth" "client auth" }}
{{- $_ := set $wanted . (dict "commonName" . "dnsNames" (list "moldau") "uris" (list (printf "moldau://any/%s/any" .)) "usages" $usages) }}
{{- end }}
{{- range append (include "moldau.httpRoles" . | fromJsonArray) "internal" }}
{{- $service := eq . "internal" | ternary $name (print $name "-" .) }}
{{- $names := list $service (print $service "." $namespace) (print $service "." $namespace ".svc") (print $service "." $zone) }}
{{- if ne . "internal" }}{{ $names = append $names (print "*." $service "-pods." $zone) }}{{ end }}
{{- range $pool, $_ := eq . "internal" | ternary $.Values.gatewayPools dict }}
{{- $own := print $name "-pool-" $pool }}
{{- $names = concat $names (list $own (print $own "." $namespace) (print $own "." $namespace ".svc") (print $own "." $zone)) }}
{{- end }}
{{- $_ := set $wanted . (dict "commonName" $service "dnsNames" $names) }}
{{- end }}
{{- if include "moldau.hasServicePerPod" . }}
{{- $_ := set $wanted "wildcard" (dict "commonName" $name "dnsNames" (append $wanted.internal.dnsNames (print "*." $zone))) }}
{{- end }}
{{- if and (ne $external.type "None") (not $external.tlsSecret) }}
{{- $names := eq $external.type "TLSRoute" | ternary (list $external.host (print "*." $external.host)) (list $external.host) }}
{{- $spec := dict (regexMatch "^[0-9.]+$" $external.host | ternary "ipAddresses" "dnsNames") $names }}
{{- with $external.issuerRef }}{{ $_ := set $spec "issuerRef" . }}{{ end }}
{{- $_ := set $wanted "external" $spec }}
{{- end }}
{{- toJson $wanted }}
{{- end }}

{{- /* `moldau cert kubernetes` makes Secrets with the same names and contents without cert-manager. */}}
{{- if and .Values.security.enabled (eq .Values.security.certificates "cert-manager") }}
{{- $name := .Release.Name }}
{{- if not .Values.security.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "moldau.metadata" (list $ "self-signed") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "moldau.metadata" (list $ "ca") | nindent 2 }}
spec:
  secretName: {{ $name }}-ca
  isCA: true
  commonName: Moldau cluster {{ $name }}
  duration: 87600h
  {{- /* With the same key, certificates from before and after the authority's renewal accept each other. */}}
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-self-signed, kind: Issuer }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "moldau.metadata" (list $ "ca") | nindent 2 }}
spec:
  ca: { secretName: {{ $name }}-ca }
{{- end }}

{{- range $part, $spec := include "moldau.certificates" . | fromJson }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "moldau.metadata" (list $ $part) | nindent 2 }}
spec:
  secretName: {{ $name }}-{{ $part }}-tls
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  usages: {{ $spec.usages | default (list "digital signature" "server auth") | toJson }}
  issuerRef: {{ coalesce $spec.issuerRef $.Values.security.issuerRef (dict "name" (print $name "-ca") "kind" "Issuer") | toJson }}
  {{- omit $spec "usages" "issuerRef" | toYaml | nindent 2 }}
{{- end }}
{{- end }}
