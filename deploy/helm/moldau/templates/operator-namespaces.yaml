{{- /* What the operator needs for the resources in `operator.namespaces`. Nothing else in the chart is outside its namespace. */}}
{{- $operator := include "moldau.operatorValues" . | fromYaml }}
{{- if and $operator.enabled $operator.namespaces }}
{{- $kinds := include "moldau.kinds" . | fromYaml }}
{{- $name := print "moldau-operator." .Release.Namespace "." .Release.Name }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" (print .Release.Name "-operator") "namespace" .Release.Namespace) }}
{{- /* A deleted namespace takes its Role with it, so only this shows that its resources are gone. */}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ $name }} }
rules:
  - { apiGroups: [""], resources: [namespaces], resourceNames: {{ keys $operator.namespaces | sortAlpha | toJson }}, verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ $name }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects: {{ toJson $subjects }}

{{- /* Even an empty list is an object, and the installer needs no permission outside the namespace for it. */}}
{{- $canLookUp := lookup "v1" "ConfigMap" .Release.Namespace "" }}
{{- range $namespace, $_ := $operator.namespaces }}
{{- /* A team that deletes its namespace must not block the upgrades of the cluster. */}}
{{- if or (not $canLookUp) (eq $namespace $.Release.Namespace) (eq (lookup "v1" "Namespace" "" $namespace | dig "status" "phase" "") "Active") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote $namespace }} }
rules:
  {{- range $group, $names := $kinds }}
  - { apiGroups: [{{ $group }}], resources: [{{ join "s, " $names | lower }}s], verbs: [list] }
  - { apiGroups: [{{ $group }}], resources: [{{ join "s/status, " $names | lower }}s/status], verbs: [patch] }
  {{- end }}
  {{- if $.Values.security.enabled }}
  - { apiGroups: [""], resources: [secrets], verbs: [get, create, update] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote $namespace }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: {{ toJson $subjects }}
{{- end }}
{{- end }}

{{- /* The definitions of Strimzi or of another release are left alone. The operator validates, so these never have to change. */}}
{{- range $group, $names := ternary $kinds dict $operator.installCrds }}
{{- $versions := eq $group "kafka.strimzi.io" | ternary (list "v1" "v1beta2") (list "v1") }}
{{- range $kind := $names }}
{{- $plural := print (lower $kind) "s" }}
{{- $isInstalled := false }}
{{- range $versions }}{{ $isInstalled = or $isInstalled ($.Capabilities.APIVersions.Has (print $group "/" . "/" $kind)) }}{{ end }}
{{- $installer := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" (print $plural "." $group) | dig "metadata" "annotations" "moldau.dev/installed-by" "" }}
{{- if or (not $isInstalled) (eq $installer $name) }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $plural }}.{{ $group }}
  annotations: {{- include "moldau.keep" $ | nindent 4 }}
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    moldau.dev/installed-by: {{ $name }}
spec:
  group: {{ $group }}
  scope: Namespaced
  names: { kind: {{ $kind }}, plural: {{ $plural }}, categories: [moldau] }
  versions:
    {{- range $versions }}
    - name: {{ . }}
      served: true
      storage: {{ eq . "v1" }}
      subresources: { status: {} }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
      additionalPrinterColumns:
        - { name: Cluster, type: string, jsonPath: '.metadata.labels.strimzi\.io/cluster' }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
        - { name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message' }
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
