{{- /* What the resources of teams need. Nothing else in the chart is outside its namespace. */}}
{{- $operator := include "moldau.operatorValues" . | fromYaml }}
{{- $listed := keys ($operator.namespaces | default dict) | sortAlpha }}
{{- $namespaces := concat $listed (include "moldau.formerNamespaces" . | fromJsonArray) }}
{{- if and $operator.enabled (or $namespaces $operator.namespaceSelector) }}
{{- $name := include "moldau.globalName" . }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" (print .Release.Name "-operator") "namespace" .Release.Namespace) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ $name }} }
rules:
  {{- if $operator.namespaceSelector }}
  {{- /* Kubernetes cannot limit permissions by labels. */}}
  - { apiGroups: [""], resources: [namespaces], verbs: [list, watch] }
  {{- include "moldau.teamRules" (list $ true) | trim | nindent 2 }}
  {{- else }}
  {{- /* A deleted namespace takes its Role with it, so only this shows that its resources are gone. */}}
  - { apiGroups: [""], resources: [namespaces], resourceNames: {{ toJson $namespaces }}, verbs: [get, list, watch] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ $name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects: {{ toJson $subjects }}

{{- $canLookUp := include "moldau.canLookUp" . }}
{{- range $namespace := empty $operator.namespaceSelector | ternary $namespaces list }}
{{- /* A team that deletes its namespace must not block the upgrades of the cluster. */}}
{{- if or (not $canLookUp) (eq $namespace $.Release.Namespace) (eq (lookup "v1" "Namespace" "" $namespace | dig "status" "phase" "") "Active") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote $namespace }} }
rules: {{- include "moldau.teamRules" (list $ (has $namespace $listed)) | trim | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote $namespace }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: {{ toJson $subjects }}
{{- end }}
{{- end }}

{{- /* Kubernetes' role admin includes edit, and edit includes view. No team may write a status. */}}
{{- /* An upgrade gives nobody new permissions unless the values ask for it. */}}
{{- $aggregates := $operator.aggregateRoles }}
{{- if not (kindIs "bool" $aggregates) }}
{{- $aggregates = not (empty (or .Release.IsInstall (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" (print $name ".view")))) }}
{{- end }}
{{- range $role, $verbs := $aggregates | ternary (dict "view" "get, list, watch" "edit" "create, update, patch, delete, deletecollection") dict }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}.{{ $role }}
  labels: { rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true" }
rules: {{- include "moldau.resourceRules" (list $ "" $verbs) | trim | nindent 2 }}
{{- end }}
{{- end }}

{{- range include "moldau.definitions" . | fromJsonArray }}
---
{{ toYaml . }}
{{- end }}
