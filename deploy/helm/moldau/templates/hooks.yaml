{{- $hasOperator := (.Values.operator).enabled }}
{{- $canLookUp := include "moldau.canLookUp" . }}
{{- /* The hook before the next upgrade reads this, which also works where `lookup` does not: in a rollback, and with Argo CD. */}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "moldau.metadata" (list $ "topology") | nindent 2 }}
data:
  topology.json: {{ include "moldau.topology" . | quote }}
  {{- /* These keys end the formatting of empty volumes. The operator sets the first itself, as soon as the cluster exists. */}}
  {{- $stored := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-topology") | dig "data" dict }}
  {{- if and (not $hasOperator) (or (get $stored "auto-create-cluster") (lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-controller") | dig "status" "readyReplicas" 0)) }}
  auto-create-cluster: "false"
  {{- end }}
  {{- /* Without the operator, nothing runs after the installation that could set that key. A render without `lookup` is repeated, and has no date. */}}
  {{- with get $stored "format-until" | default (and $canLookUp .Release.IsInstall (not $hasOperator) (dateInZone "2006-01-02T15:04:05Z" (now | dateModify "24h") "UTC")) }}
  format-until: {{ quote . }}
  {{- end }}
  {{- with and $hasOperator .Values.operator.namespaces }}
  namespaces: {{ keys . | sortAlpha | join " " | quote }}
  {{- end }}
  {{- $definitions := list }}
  {{- range include "moldau.definitions" . | fromJsonArray }}{{ $definitions = append $definitions .metadata.name }}{{ end }}
  {{- with $definitions }}
  definitions: {{ join " " . }}
  {{- end }}

{{- $sets := list }}
{{- $claims := list }}
{{- range (include "moldau.release" . | fromJson).sets }}
{{- if .size }}
{{- $sets = append $sets .name }}
{{- $set := .name }}
{{- $own := get $.Values .role }}
{{- range until (int $own.replicas) }}{{ $claims = append $claims (printf "data-%s-%d" $set .) }}{{ end }}
{{- end }}
{{- end }}
{{- $setRule := dict "apiGroups" (list "apps") "resources" (list "statefulsets") "resourceNames" $sets }}

{{- /*
Helm leaves a Job behind when it gives up, and its pod may start days later. So a Job that changes something has a short
deadline, and a Job that waits changes nothing. An upgrade omits the Jobs that `lookup` shows to have nothing to do.
*/}}
{{- $short := (.Values.upgradeCheck).deadlineSeconds | default 300 | int }}
{{- $long := 604800 }}
{{- $hooks := list }}
{{- if ne (toString (.Values.upgradeCheck).enabled) "false" }}
{{- $settings := include "moldau.upgradeSettings" . | fromJson }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-topology") | dig "data" "topology.json" "{}" | fromJson }}
{{- $mayDrain := or (not $canLookUp) (gt (max $installed.brokers $settings.installedBrokers) (int64 .Values.broker.replicas)) }}
{{- /* Only the first step validates the configurations. The image of 0.7 reads `hasOperator` and `awaitsVolumes`. */}}
{{- $rest := omit $settings "configurations" | merge (dict "configurations" list) }}
{{- $jobs := list (dict "name" "prepare-upgrade" "inUpgrade" true "seconds" $short "settings" (set (deepCopy $settings) "step" "start")) }}
{{- $jobs = append $jobs (dict "name" "await-drain" "inUpgrade" $mayDrain "seconds" $long "settings" (merge (dict "step" "await-drain") $rest)) }}
{{- if $hasOperator }}
{{- $jobs = append $jobs (dict "name" "release-claims" "inUpgrade" (not $canLookUp) "seconds" $short "settings" (merge (dict "step" "release-claims" "hasOperator" true) $rest)) }}
{{- end }}
{{- $rules := list (merge (dict "verbs" (list "get" "delete")) $setRule) }}
{{- $hooks = append $hooks (dict "command" "prepare-upgrade" "when" "pre" "argo" "PreSync" "rules" $rules "jobs" $jobs) }}
{{- end }}
{{- if $hasOperator }}
{{- /* The Job tries the growth of a claim as a dry run. */}}
{{- $rules := list (merge (dict "verbs" (list "get")) $setRule) (dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") "resourceNames" $claims "verbs" (list "get" "patch")) }}
{{- $job := dict "name" "await-rollout" "inUpgrade" true "seconds" $long "settings" (set (include "moldau.release" . | fromJson) "awaitsVolumes" true) }}
{{- /* In Argo CD, a sync that waits for the pods would block the sync that repairs them. */}}
{{- $hooks = append $hooks (dict "command" "await-rollout" "when" "post" "argo" "Skip" "rules" $rules "jobs" (list $job)) }}
{{- end }}

{{- range $hook := $hooks }}
{{- $annotations := dict "helm.sh/hook" (printf "%s-upgrade,%s-rollback" .when .when) "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-weight" "-4" }}
{{- /* One annotation of Argo CD makes it ignore all of Helm's hooks, also those of a parent chart, so there is none by default. */}}
{{- if $hasOperator }}
{{- $_ := set $annotations "argocd.argoproj.io/hook" .argo }}
{{- include "moldau.apiAccess" (list $ .command (toYaml .rules) $annotations) }}
{{- end }}
{{- range $index, $job := .jobs }}
{{- $pod := include "moldau.operatorPod" (list $ $hook.command $hook.command (toJson .settings)) }}
{{- $own := dict "helm.sh/hook-weight" (sub $index 3 | toString) "helm.sh/hook-output-log-policy" "hook-failed" }}
{{- if not .inUpgrade }}{{ $_ := set $own "helm.sh/hook" (print $hook.when "-rollback") }}{{ end }}
{{- /* Helm deletes an earlier Job with the same name. `helm template | kubectl apply` does not, and a Job cannot change. */}}
{{- $suffix := empty $canLookUp | ternary (print "-" (sha256sum $pod | trunc 6)) "" }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "moldau.metadata" (list $ (print .name $suffix)) | nindent 2 }}
  annotations: {{- merge $own $annotations | toYaml | nindent 4 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ .seconds }}
  ttlSecondsAfterFinished: 86400
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- end }}
