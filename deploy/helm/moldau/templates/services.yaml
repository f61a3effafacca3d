{{- /* A bootstrap port, and one for each broker and coordinator: a Service has no ranges. */}}
{{- define "moldau.portPerNode" -}}
{{- $ids := list 0 }}
{{- range $role := list "broker" "coordinator" }}
{{- range until (int (get $.Values $role).replicas) }}
{{- $ids = append $ids (add (include "moldau.firstId" $role) .) }}
{{- end }}
{{- end }}
{{- range $ids }}
- { name: {{ $.prefix | default "" }}{{ if . }}node-{{ . }}{{ else }}bootstrap{{ end }}, port: {{ add $.port . }}, targetPort: {{ add $.target . }}{{ if $.isNodePort }}, nodePort: {{ add $.port . }}{{ end }} }
{{- end }}
{{- end }}

{{- /* All gateways have one address, so the Service chooses the zone. PreferClose is the earlier name of PreferSameZone. */}}
{{- define "moldau.trafficDistribution" -}}
{{- if and .Values.gateway.preferSameZone (semverCompare ">=1.31.0-0" .Capabilities.KubeVersion.Version) }}
  trafficDistribution: {{ semverCompare ">=1.34.0-0" .Capabilities.KubeVersion.Version | ternary "PreferSameZone" "PreferClose" }}
{{- end }}
{{- end }}

{{- define "moldau.internalPorts" -}}
{{- $internal := include "moldau.port" "internal" }}
{{- include "moldau.portPerNode" (dict "Values" .Values "port" $internal "target" $internal) }}
{{- if .Values.security.clientCertificates }}
{{- $mutual := include "moldau.port" "mutual" }}
{{- include "moldau.portPerNode" (dict "Values" .Values "port" $mutual "target" $mutual "prefix" "mutual-") }}
{{- end }}
{{- end }}

{{- $sets := dict }}{{ include "moldau.findSets" (list $ $sets) }}
{{- range $sets.gateways }}
{{- $ := . }}
---
apiVersion: v1
kind: Service
metadata: {{- include "moldau.metadata" (list $ (include "moldau.component" (list $ ""))) | nindent 2 }}
spec:
  selector: {{- include "moldau.roleLabels" (list $ "gateway") | nindent 4 }}
  {{- include "moldau.trafficDistribution" . }}
  ports: {{- include "moldau.internalPorts" . | trim | nindent 4 }}

{{- /* The names of a headless Service would not do: after a restart, DNS caches would lead clients to the former pod. */}}
{{- $own := .Values.gateway }}
{{- $count := max $own.replicas (and $own.autoscaling.enabled $own.autoscaling.maxReplicas | default 0) }}
{{- range until ($own.servicePerPod | default false | ternary $count 0 | int) }}
{{- $suffix := print (include "moldau.component" (list $ "gateway")) "-" . }}
---
apiVersion: v1
kind: Service
metadata: {{- include "moldau.metadata" (list $ $suffix) | nindent 2 }}
  {{- /* A pod advertises its Service until it stops, which is after the upgrade or rollback that would remove the Service. */}}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: PruneLast=true
spec:
  {{- /* The cluster decides when a gateway gets clients, and a stopping gateway must be reachable to hand them over. */}}
  publishNotReadyAddresses: true
  selector: {{- include "moldau.roleLabels" (list $ "gateway") | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $suffix }}
  ports: {{- include "moldau.internalPorts" $ | trim | nindent 4 }}
{{- end }}
{{- end }}

{{- /* Each voter has an address that outlives its pod. With the pods' own names, a quick roll could outrun the caches of DNS. */}}
{{- range until (int .Values.controller.replicas) }}
---
apiVersion: v1
kind: Service
metadata: {{- include "moldau.metadata" (list $ (print "controller-" .)) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector: {{- include "moldau.roleLabels" (list $ "controller") | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-controller-{{ . }}
  ports:
    - { name: rpc, port: {{ include "moldau.port" "rpc" }}, targetPort: rpc }
{{- end }}

{{- range $sets.all }}
{{- $ := first . }}
{{- $role := last . }}
{{- $component := include "moldau.component" . }}
---
apiVersion: v1
kind: Service
metadata: {{- include "moldau.metadata" (list $ (print $component "-pods")) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "moldau.roleLabels" (list $ $role) | nindent 4 }}
{{- end }}

{{- range $role := include "moldau.httpRoles" . | fromJsonArray }}
---
apiVersion: v1
kind: Service
metadata: {{- include "moldau.metadata" (list $ $role) | nindent 2 }}
spec:
  selector: {{- include "moldau.roleLabels" (list $ $role) | nindent 4 }}
  ports:
    - { name: {{ ternary "https" "http" $.Values.security.enabled }}, port: {{ include "moldau.port" $role }}, targetPort: http }
    {{- if and (eq $role "sql") $.Values.sql.postgres }}
    - { name: postgres, port: {{ include "moldau.port" "postgres" }}, targetPort: postgres }
    {{- end }}
{{- end }}
