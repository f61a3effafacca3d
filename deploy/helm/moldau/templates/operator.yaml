{{- define "moldau.operatorRules" -}}
{{- $name := .Release.Name }}
{{- $settings := include "moldau.operatorSettings" . | fromJson }}
{{- $secrets := append (keys $settings.certificates | sortAlpha) (print $name "-operator") }}
{{- if $settings.certificates }}{{ $secrets = append $secrets (print $name "-ca") }}{{ end }}
{{- if $settings.mutualTlsBootstrap }}{{ $secrets = append $secrets (print $name "-clients-ca") }}{{ end -}}
- { apiGroups: [apps], resources: [statefulsets], verbs: [list, watch] }
- { apiGroups: [""], resources: [pods], verbs: [list, watch, delete] }
- { apiGroups: [""], resources: [pods/eviction, events], verbs: [create] }
- { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, watch, patch, delete] }
- { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-topology], verbs: [get, patch] }
{{- /* Kubernetes cannot limit `create` to names. */}}
- { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
- { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $name }}-operator], verbs: [get, update] }
{{- if .Values.security.enabled }}
- { apiGroups: [""], resources: [secrets], verbs: [create] }
- { apiGroups: [""], resources: [secrets], resourceNames: {{ toJson $secrets }}, verbs: [get, update] }
{{- end }}
{{- end }}

{{- if (.Values.operator).enabled }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "moldau.metadata" (list $ "operator") | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "moldau.roleLabels" (list $ "operator") | nindent 6 }}
  {{- $pod := include "moldau.operatorPod" (list $ "operator" "run" (include "moldau.operatorSettings" .)) }}
  template: {{- include "moldau.patched" (list $pod .Values.operator.podPatch) | nindent 4 }}
{{- include "moldau.apiAccess" (list $ "operator" (include "moldau.operatorRules" .) dict) }}
{{- end }}
