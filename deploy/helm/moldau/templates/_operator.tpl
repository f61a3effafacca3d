{{/* With --reuse-values, an upgrade from an earlier chart lacks the defaults in values.yaml. */}}
{{- define "moldau.operatorValues" -}}
{{- $ports := list (dict "port" 443) (dict "port" 6443) (dict "port" 8443) }}
{{- $own := dict "cpu" "100m" "memory" "512Mi" "namespaces" dict "installCrds" true "patienceSeconds" 300 "resyncSeconds" 60 "egress" (list (dict "ports" $ports)) }}
{{- range $key, $value := .Values.operator }}{{ $_ := set $own $key $value }}{{ end }}
{{- $_ := set $own "cpuLimit" ($own.cpuLimit | default .Values.pods.cpuLimit) }}
{{- $_ := set $own "watchSecrets" (not (empty (or $own.watchSecrets $own.namespaceSelector))) }}
{{- toYaml $own }}
{{- end }}

{{/* A service account with its permissions and its route to the API, from (list $ COMPONENT RULES ANNOTATIONS). */}}
{{- define "moldau.apiAccess" -}}
{{- $ := first . }}
{{- $component := index . 1 }}
{{- $metadata := include "moldau.metadata" (list $ $component) | fromYaml }}
{{- with last . }}{{ $_ := set $metadata "annotations" . }}{{ end }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- toYaml $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- toYaml $metadata | nindent 2 }}
rules: {{- index . 2 | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $metadata.name }} }
subjects: [{ kind: ServiceAccount, name: {{ $metadata.name }}, namespace: {{ quote $.Release.Namespace }} }]
{{- if $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "moldau.roleLabels" (list $ $component) | nindent 6 }}
  policyTypes: [Egress]
  egress: {{- (include "moldau.operatorValues" $ | fromYaml).egress | toYaml | nindent 4 }}
{{- end }}
{{- end }}

{{/* The pod template of the operator or of a hook, from (list $ COMPONENT COMMAND SETTINGS). */}}
{{- define "moldau.operatorPod" -}}
{{- $ := first . }}
{{- $component := index . 1 }}
{{- $command := index . 2 }}
{{- $operator := include "moldau.operatorValues" $ | fromYaml }}
{{- $own := set (deepCopy $.Values.pods) "gracePeriodSeconds" 30 }}
{{- if $operator.enabled }}{{ $own = mergeOverwrite $own (dict "usesApi" true "serviceAccountName" (print $.Release.Name "-" $component)) }}{{ end }}
{{- /* Argo CD runs the hook before an installation too, and the operator may have to create the certificates. */}}
{{- $volumes := dict "installed" (dict "configMap" (dict "name" (print $.Release.Name "-topology") "optional" true)) }}
{{- if $.Values.security.enabled }}
{{- $_ := set $volumes "client" (dict "secret" (dict "secretName" (include "moldau.adminSecret" $) "optional" true)) }}
{{- $_ := set $volumes "internal-tls" (dict "secret" (dict "secretName" (print $.Release.Name "-internal-tls") "optional" true "items" (list (dict "key" "ca.crt" "path" "ca.crt")))) }}
{{- end }}
{{- $extras := eq $command "run" | ternary $operator dict }}
{{- $program := "/opt/moldau/node_modules/moldau/dist/operator.cjs" -}}
metadata:
  labels: {{- merge (include "moldau.roleLabels" (list $ $component) | fromYaml) $own.labels | toYaml | nindent 4 }}
  {{- with $own.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: {{ eq $command "run" | ternary "Always" "Never" }}
  {{- include "moldau.podBasics" (list $ $own) | nindent 2 }}
  {{- with $own.nodeAffinity }}
  affinity: {{- dict "nodeAffinity" . | toYaml | nindent 4 }}
  {{- end }}
  {{- with $extras.initContainers }}
  initContainers: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: {{ $component }}
      {{- include "moldau.container" (list $ $operator) | nindent 6 }}
      command: [node]
      args: [{{ $program }}, {{ $command }}]
      env:
        - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
        - { name: POD_UID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
        {{- /* Kubernetes would expand $(NAME). */}}
        - { name: RELEASE, value: {{ last . | replace "$" "\\u0024" | quote }} }
      {{- if and $extras $operator.enabled }}
      ports: [{ name: admin, containerPort: {{ include "moldau.port" "admin" }} }]
      startupProbe: { httpGet: { path: /livez, port: admin }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 }
      livenessProbe: { httpGet: { path: /livez, port: admin }, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6 }
      readinessProbe: { httpGet: { path: /readyz, port: admin }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 5 }
      {{- end }}
      volumeMounts:
        {{- range $folder, $_ := $volumes }}
        - { name: {{ $folder }}, mountPath: /etc/moldau/{{ $folder }}, readOnly: true }
        {{- end }}
        {{- with $extras.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with $extras.containers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    {{- range $folder, $source := $volumes }}
    - name: {{ $folder }}
      {{- toYaml $source | nindent 6 }}
    {{- end }}
    {{- with $extras.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
