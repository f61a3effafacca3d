{{- /* The hook before the next upgrade reads this, which also works where `lookup` does not: in a rollback, and with Argo CD. */}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "moldau.metadata" (list $ "topology") | nindent 2 }}
data:
  topology.json: {{ include "moldau.topology" . | quote }}

{{- $hasOperator := (.Values.operator).enabled }}
{{- $hooks := list }}
{{- if ne (toString (.Values.upgradeCheck).enabled) "false" }}
{{- $hooks = append $hooks (dict "command" "prepare-upgrade" "helm" "pre-upgrade,pre-rollback" "argo" "PreSync" "verbs" (list "get" "delete") "settings" "moldau.upgradeSettings") }}
{{- end }}
{{- if $hasOperator }}
{{- /* In Argo CD, a sync that waits for the pods would block the sync that repairs them. */}}
{{- $hooks = append $hooks (dict "command" "await-rollout" "helm" "post-upgrade,post-rollback" "argo" "Skip" "verbs" (list "get") "settings" "moldau.release") }}
{{- end }}

{{- range $hook := $hooks }}
{{- $annotations := dict "helm.sh/hook" .helm "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-weight" "-2" }}
{{- /* One annotation of Argo CD makes it ignore all of Helm's hooks, also those of a parent chart, so there is none by default. */}}
{{- if $hasOperator }}
{{- $_ := set $annotations "argocd.argoproj.io/hook" .argo }}
{{- $names := list }}
{{- range (include "moldau.release" $ | fromJson).sets }}{{ if .size }}{{ $names = append $names .name }}{{ end }}{{ end }}
{{- $rule := dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" $names "verbs" .verbs }}
{{- include "moldau.apiAccess" (list $ .command (toYaml (list $rule)) $annotations) }}
{{- end }}
{{- /* A Job cannot change, and `helm template | kubectl apply` would not delete the former one, so the name has a hash. */}}
{{- $pod := include "moldau.operatorPod" (list $ .command .command (include .settings $)) }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "moldau.metadata" (list $ (print .command "-" (sha256sum $pod | trunc 6))) | nindent 2 }}
  annotations: {{- merge (dict "helm.sh/hook-weight" "-1" "helm.sh/hook-output-log-policy" "hook-failed") $annotations | toYaml | nindent 4 }}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 86400
  template: {{- $pod | nindent 4 }}
{{- end }}
