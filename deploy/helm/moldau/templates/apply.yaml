{{- /* With --reuse-values, an upgrade from an earlier chart has none of these values. */}}
{{- $apply := .Values.apply | default dict }}
{{- if or $apply.files $apply.configMap }}
{{- $own := set (deepCopy .Values.pods) "gracePeriodSeconds" 30 }}
{{- $volumes := dict }}
{{- $sources := list }}
{{- with $apply.configMap }}{{ $sources = append $sources (dict "configMap" (dict "name" .)) }}{{ end }}
{{- with $apply.files }}
{{- $sources = append $sources (dict "configMap" (dict "name" (print $.Release.Name "-apply"))) }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "moldau.metadata" (list $ "apply") | nindent 2 }}
data: {{- toYaml . | nindent 2 }}
---
{{- end }}
{{- $_ := set $volumes "resources" (dict "projected" (dict "sources" $sources)) }}
{{- if .Values.security.enabled }}
{{- $_ := set $volumes "client" (dict "secret" (dict "secretName" ($apply.clientSecret | default (include "moldau.adminSecret" $)))) }}
{{- $_ := set $volumes "internal-tls" (dict "secret" (dict "secretName" (print .Release.Name "-internal-tls") "items" (list (dict "key" "ca.crt" "path" "ca.crt")))) }}
{{- end }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "moldau.metadata" (list $ "apply") | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
    {{- if (.Values.operator).enabled }}
    argocd.argoproj.io/hook: PostSync
    {{- end }}
spec:
  {{- /* Without --wait, the hook starts before the cluster is ready. */}}
  backoffLimit: 6
  {{- /* A Job that Helm has left behind must not apply its files days later. */}}
  activeDeadlineSeconds: 3600
  template:
    metadata:
      labels: {{- merge (include "moldau.roleLabels" (list $ "apply") | fromYaml) $own.labels | toYaml | nindent 8 }}
      {{- with $own.annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      {{- include "moldau.podBasics" (list $ $own) | nindent 6 }}
      {{- with $own.nodeAffinity }}
      affinity: {{- dict "nodeAffinity" . | toYaml | nindent 8 }}
      {{- end }}
      containers:
        - name: apply
          {{- include "moldau.container" (list $ (dict "cpu" "100m" "memory" "512Mi" "cpuLimit" (include "moldau.operatorValues" $ | fromYaml).cpuLimit)) | nindent 10 }}
          args:
            - apply
            - --yes
            - --file=/etc/moldau/resources
            - --secrets=/etc/moldau/secrets
            - --owner=helm-{{ .Release.Name }}
            - --bootstrap={{ include "moldau.bootstrap" . }}
            {{- if .Values.security.enabled }}
            - --command-config=/etc/moldau/client/client.properties
            - --trust-services
            {{- end }}
            {{- range $role, $flag := dict "registry" "registry" "sql" "sql-server" "connect" "connect" }}
            {{- if (get $.Values $role).enabled }}
            - --{{ $flag }}={{ include "moldau.url" (list $ $role) }}
            {{- end }}
            {{- end }}
            {{- range $apply.args }}
            - {{ quote . }}
            {{- end }}
          {{- with $apply.env }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            {{- range $folder, $_ := $volumes }}
            - { name: {{ $folder }}, mountPath: /etc/moldau/{{ $folder }}, readOnly: true }
            {{- end }}
            {{- range $index, $name := $apply.secrets }}
            - { name: secret-{{ $index }}, mountPath: /etc/moldau/secrets/{{ $name }}, readOnly: true }
            {{- end }}
      volumes:
        {{- range $folder, $source := $volumes }}
        - name: {{ $folder }}
          {{- toYaml $source | nindent 10 }}
        {{- end }}
        {{- range $index, $name := $apply.secrets }}
        - { name: secret-{{ $index }}, secret: { secretName: {{ quote $name }} } }
        {{- end }}
{{- end }}
