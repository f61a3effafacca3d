{{- define "moldau.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: { storage: {{ .size }} }
{{- end }}

{{/* A size such as 1.5Ti, in bytes. Kubernetes may return it in another unit than it was given in. */}}
{{- define "moldau.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- mulf (regexFind "^[0-9.]+" . | float64) (get $units (regexFind "[a-zA-Z]*$" .)) | int64 }}
{{- end }}

{{/* Kubernetes rejects changes of a StatefulSet's claim template, so it keeps its first size. */}}
{{- define "moldau.templateSize" -}}
{{- $ := first . }}
{{- $storage := (get $.Values (last .)).storage }}
{{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace (print $.Release.Name "-" (include "moldau.setSuffix" .)) }}
{{- (first .spec.volumeClaimTemplates).spec.resources.requests.storage }}
{{- else }}
{{- $storage.initialSize | default $storage.size | required (print (last .) ".storage needs a size") }}
{{- end }}
{{- end }}

{{- /* Without the operator, the chart creates the claims that the StatefulSets look for, so that an upgrade can enlarge them. */}}
{{- $rendersClaims := not (.Values.operator).enabled }}
{{- range $role := include "moldau.roles" . | fromJsonArray }}
{{- $own := get $.Values $role }}
{{- range until (empty $own.storage | ternary 0 (int $own.replicas)) }}
{{- $name := printf "data-%s-%s-%d" $.Release.Name (include "moldau.setSuffix" (list $ $role)) . }}
{{- /* Kubernetes rejects these changes of a claim, but Helm would roll the pods all the same. */}}
{{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $name }}
{{- $requested := toString .spec.resources.requests.storage }}
{{- $wanted := include "moldau.bytes" $own.storage.size | int64 }}
{{- $capacity := dig "status" "capacity" "storage" $requested . | toString | include "moldau.bytes" | int64 }}
{{- /* A request may be lowered as long as it stays above the volume's capacity, to recover from a failed expansion. */}}
{{- if and $rendersClaims (lt $wanted (include "moldau.bytes" $requested | int64)) (le $wanted $capacity) }}
{{- fail (printf "%s.storage.size must be at least %s: the claim %s cannot shrink" $role $requested .metadata.name) }}
{{- end }}
{{- if and $own.storage.className .spec.storageClassName (ne $own.storage.className .spec.storageClassName) }}
{{- fail (printf "%s.storage.className must stay %s: the class of the claim %s cannot change" $role .spec.storageClassName .metadata.name) }}
{{- end }}
{{- end }}
{{- if $rendersClaims }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "moldau.roleLabels" (list $ $role) | nindent 4 }}
  annotations: {{- include "moldau.keep" $ | nindent 4 }}
spec: {{- include "moldau.claim" $own.storage | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
