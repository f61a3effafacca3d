{{- $sets := dict }}{{ include "moldau.findSets" (list $ $sets) }}
{{- range $sets.all }}
{{- $ := first . }}
{{- $role := last . }}
{{- $component := include "moldau.component" . }}
{{- $own := get $.Values $role }}
{{- $suffix := include "moldau.setSuffix" . }}
{{- /* Without this field, Kubernetes would reset the count to one, so it repeats the autoscaler's count. */}}
{{- $replicas := $own.replicas }}
{{- with and ($own.autoscaling).enabled (lookup "apps/v1" "StatefulSet" $.Release.Namespace (print $.Release.Name "-" $suffix)) }}
{{- $replicas = .spec.replicas | default $replicas }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "moldau.metadata" (list $ $suffix) | nindent 2 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $.Release.Name }}-{{ $component }}-pods
  {{- /* Pods start together, since none is ready without a quorum. They still roll one at a time. */}}
  podManagementPolicy: Parallel
  updateStrategy: { type: {{ if and ($.Values.operator).enabled (has $role (list "controller" "broker")) }}OnDelete{{ else }}RollingUpdate{{ end }} }
  selector:
    matchLabels: {{- include "moldau.roleLabels" (list $ $role) | nindent 6 }}
  template: {{- include "moldau.pod" (list $ $role) | nindent 4 }}
  {{- with $own.storage }}
  {{- $size := include "moldau.templateSize" (list $ $role) }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- /* With these, Helm adopts a claim that the StatefulSet has made in place of a deleted one. */}}
        labels: { app.kubernetes.io/managed-by: Helm }
        annotations:
          meta.helm.sh/release-name: {{ $.Release.Name | quote }}
          meta.helm.sh/release-namespace: {{ $.Release.Namespace | quote }}
          {{- include "moldau.keep" $ | nindent 10 }}
      spec: {{- include "moldau.claim" (dict "size" $size "className" .className) | nindent 8 }}
  {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "moldau.metadata" (list $ $component) | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "moldau.roleLabels" (list $ $role) | nindent 6 }}
{{- end }}
