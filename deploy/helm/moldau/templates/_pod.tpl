{{/* What a role mounts below /etc/moldau, by folder. Whole folders, because Kubernetes does not update a subPath. */}}
{{- define "moldau.files" -}}
{{- $ := first . }}
{{- $role := last . }}
{{- $name := $.Release.Name }}
{{- $isNode := has $role (include "moldau.nodeRoles" $ | fromJsonArray) }}
{{- if include "moldau.hasFile" $role }}
config: { configMap: { name: {{ $name }}-{{ include "moldau.component" . }} } }
{{- end }}
{{- if $.Values.security.enabled }}
{{- if $isNode }}
node-tls: { secret: { secretName: {{ $name }}-{{ $role }}-tls } }
{{- else }}
client: { secret: { secretName: {{ (get $.Values $role).clientSecret | default (include "moldau.adminSecret" $) }} } }
http-tls: { secret: { secretName: {{ $name }}-{{ $role }}-tls } }
internal-tls: { secret: { secretName: {{ $name }}-internal-tls, items: [{ key: ca.crt, path: ca.crt }] } }
{{- end }}
{{- if eq $role "controller" }}
users: { secret: { secretName: {{ include "moldau.adminSecret" $ }}, items: [{ key: password, path: admin }] } }
{{- else if eq $role "gateway" }}
{{- /* With a separate Secret, no pod can start before there is a certificate for the name that it advertises. */}}
internal-tls: { secret: { secretName: {{ $name }}-{{ if $.Values.gateway.servicePerPod }}wildcard{{ else }}internal{{ end }}-tls } }
{{- if $.Values.security.clientCertificates }}
clients-ca: { secret: { secretName: {{ $name }}-clients-ca, items: [{ key: tls.crt, path: ca.crt }] } }
{{- end }}
{{- if include "moldau.isExternal" $ }}
external-tls: { secret: { secretName: {{ $.Values.external.tlsSecret | default (print $name "-external-tls") }} } }
{{- end }}
{{- /* For `kubectl exec`. It adds no power: a gateway's certificate can speak for any user. */}}
profiles: { secret: { secretName: {{ include "moldau.adminSecret" $ }}, items: [{ key: client.properties, path: admin.properties }] } }
{{- end }}
{{- end }}
{{- end }}

{{/* The arguments of an HTTP service. */}}
{{- define "moldau.httpArguments" -}}
{{- $ := first . }}
{{- $role := last . }}
{{- $name := print $.Release.Name "-" $role }}
{{- $zone := include "moldau.zone" $ }}
{{- $port := include "moldau.port" $role }}
{{- $scheme := ternary "https" "http" $.Values.security.enabled -}}
{{- $hasFile := include "moldau.hasFile" $role -}}
- {{ $role }}
{{- if $hasFile }}
- {{ eq $role "sql" | ternary "server" "worker" }}
- /etc/moldau/config/{{ $role }}.properties
{{- end }}
- --bootstrap={{ include "moldau.bootstrap" $ }}
- --listen={{ if $hasFile }}{{ $scheme }}://{{ end }}:{{ $port }}
{{- if ne $role "connect" }}
- --advertise={{ $scheme }}://$(POD_NAME).{{ $name }}-pods.{{ $zone }}:{{ $port }}
{{- end }}
{{- if $.Values.security.enabled }}
- --command-config=/etc/moldau/client/client.properties
{{- end }}
{{- if and $.Values.security.enabled (not $hasFile) }}
- --tls-keystore=/etc/moldau/http-tls
- --tls-truststore=/etc/moldau/http-tls/ca.crt
{{- end }}
{{- if and (eq $role "rest") $.Values.registry.enabled }}
- --registry={{ include "moldau.url" (list $ "registry") }}
{{- end }}
{{- range (get $.Values $role).args }}
- {{ quote . }}
{{- end }}
{{- end }}

{{- define "moldau.milliCpus" -}}
{{ mulf (toString . | trimSuffix "m") (toString . | hasSuffix "m" | ternary 1 1000) }}
{{- end }}

{{/* What all containers have in common, from (list $ VALUES-OF-THE-ROLE). */}}
{{- define "moldau.container" -}}
{{- $ := first . }}
{{- $own := last . }}
{{- if and $own.cpuLimit (lt (include "moldau.milliCpus" $own.cpuLimit | float64) (include "moldau.milliCpus" $own.cpu | float64)) }}
{{- fail (printf "cpuLimit is %v where cpu is %v, and Kubernetes rejects a limit below the request" $own.cpuLimit $own.cpu) }}
{{- end -}}
image: "{{ $.Values.image.repository }}:{{ $.Values.image.tag | default $.Chart.AppVersion }}"
imagePullPolicy: {{ $.Values.image.pullPolicy }}
resources:
  requests: { cpu: {{ quote $own.cpu }}, memory: {{ $own.memory }} }
  limits: { {{ with $own.cpuLimit }}cpu: {{ quote . }}, {{ end }}memory: {{ $own.memory }} }
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* What all pods have in common, from (list $ VALUES-OF-THE-ROLE). */}}
{{- define "moldau.podBasics" -}}
{{- $ := first . }}
{{- $own := last . }}
{{- /* OpenShift assigns each namespace a range of ids, and its default constraints reject pods that ask for others. */}}
{{- if include "moldau.isOpenShift" $ }}
{{- $context := deepCopy $own.securityContext }}
{{- range $key := list "runAsUser" "runAsGroup" "fsGroup" }}
{{- if eq (toString (get $context $key)) "65532" }}{{ $_ := unset $context $key }}{{ end }}
{{- end }}
{{- $_ := set $own "securityContext" $context }}
{{- end -}}
automountServiceAccountToken: {{ $own.usesApi | default false }}
enableServiceLinks: false
terminationGracePeriodSeconds: {{ $own.gracePeriodSeconds }}
{{- range $key := list "securityContext" "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
{{- with get $own $key }}
{{- dict $key . | toYaml | nindent 0 }}
{{- end }}
{{- end }}
{{- with $.Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/*
Formats a controller's empty volume while the release is new, as formatOnce in libs/drivers/container does. The keys are read
at each start of a pod, so that setting them restarts none. A single controller would create a cluster without formatting.
*/}}
{{- define "moldau.format" -}}
{{- $own := last . }}
{{- with first . }}
{{- $directory := get (merge (dict) (.Values.controller.config | default dict) (.Values.config | default dict)) "metadata.log.dir" -}}
command: [node, --eval]
args:
  - |
    const { MAY_CREATE, FORMAT_UNTIL, IS_ALONE } = process.env, data = {{ $directory | default "/var/lib/moldau/data" | toJson }};
    if (fs.existsSync(data + "/meta.properties")) process.exit();
    if (MAY_CREATE !== "false" && !(Date.parse(FORMAT_UNTIL) < Date.now())) {
      fs.mkdirSync(data, { recursive: true, mode: 0o700 });
      fs.writeFileSync(data + "/bootstrap.checkpoint", "", { flag: "a", mode: 0o600 });
    } else if (!fs.existsSync(data + "/bootstrap.checkpoint")) {
      console.error("this empty volume is not formatted, because the release is not new; to create a new cluster, reinstall the release");
      if (IS_ALONE === "true") process.exitCode = 1;
    }
env:
  - { name: MAY_CREATE, valueFrom: { configMapKeyRef: { name: {{ .Release.Name }}-topology, key: auto-create-cluster, optional: true } } }
  - { name: FORMAT_UNTIL, valueFrom: { configMapKeyRef: { name: {{ .Release.Name }}-topology, key: format-until, optional: true } } }
  - { name: IS_ALONE, value: {{ and (eq (int .Values.controller.replicas) 1) (not (.Values.tieredStorage).restore) | quote }} }
volumeMounts: {{- prepend $own.volumeMounts (dict "name" "data" "mountPath" "/var/lib/moldau") | toYaml | nindent 2 }}
{{- end }}
{{- end }}

{{/* The pod template of a role. */}}
{{- define "moldau.pod" -}}
{{- $values := (first .).Values }}
{{- $own := get $values (last .) }}
{{- include "moldau.patched" (list (include "moldau.plainPod" .) (hasKey $own "podPatch" | ternary $own.podPatch $values.pods.podPatch)) }}
{{- end }}

{{- define "moldau.plainPod" -}}
{{- $ := first . }}
{{- $role := last . }}
{{- $own := deepCopy $.Values.pods }}
{{- range $key, $value := get $.Values $role }}{{ $_ := set $own $key $value }}{{ end }}
{{- $isNode := has $role (include "moldau.nodeRoles" $ | fromJsonArray) }}
{{- $files := include "moldau.files" . | fromYaml }}
{{- $labels := include "moldau.roleLabels" . | fromYaml }}
{{- $annotations := deepCopy $own.annotations }}
{{- if include "moldau.hasFile" $role }}{{ $_ := set $annotations "checksum/config" (include "moldau.properties" . | sha256sum) }}{{ end }}
{{- /* With an init container, kubectl would otherwise print its choice at each command. */}}
{{- if or (eq $role "controller") $own.servicePerPod }}{{ $annotations = merge $annotations (dict "kubectl.kubernetes.io/default-container" $role) }}{{ end }}
{{- /* The local state of queries, which is rebuilt from topics, and the temporary files of connectors. */}}
{{- if has $role (list "sql" "connect") }}
{{- $_ := set $own "volumes" (append $own.volumes (dict "name" "tmp" "emptyDir" dict)) }}
{{- $_ := set $own "volumeMounts" (append $own.volumeMounts (dict "name" "tmp" "mountPath" "/tmp")) }}
{{- end }}
{{- $probe := ternary "port: admin" (print "port: http, scheme: " (ternary "HTTPS" "HTTP" $.Values.security.enabled)) $isNode -}}
metadata:
  labels: {{- merge (dict) $labels $own.labels | toYaml | nindent 4 }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "moldau.podBasics" (list $ $own) | nindent 2 }}
  affinity:
    {{- with $own.nodeAffinity }}
    nodeAffinity: {{- toYaml . | nindent 6 }}
    {{- end }}
    podAntiAffinity:
      {{- $sameHost := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) }}
      {{- if eq $own.spreadOverHosts "required" }}
      requiredDuringSchedulingIgnoredDuringExecution: {{- list $sameHost | toYaml | nindent 8 }}
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution: {{- list (dict "weight" 100 "podAffinityTerm" $sameHost) | toYaml | nindent 8 }}
      {{- end }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: {{ eq $own.spreadOverZones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
      labelSelector:
        matchLabels: {{- toYaml $labels | nindent 10 }}
  {{- if or (has $role (list "registry" "controller")) $own.servicePerPod $own.initContainers }}
  initContainers:
  {{- end }}
  {{- /* These are first, because the next one may need a sidecar among them to reach the cluster. */}}
  {{- with $own.initContainers }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if $own.servicePerPod }}
  {{- /* A gateway without a Service would be given clients that cannot reach it. */}}
    - name: find-service
      {{- include "moldau.container" (list $ $own) | nindent 6 }}
      command: [node, --eval]
      args:
        - >-
          dns.lookup(process.argv[1], (error) => { if (error) { process.exitCode = 1; console.error(error.message +
          ": with servicePerPod, this pod needs a Service with its name; add gateways with the chart's values, not with kubectl scale"); } })
        - $(POD_NAME).{{ include "moldau.zone" $ }}
      env: [{ name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
  {{- end }}
  {{- if eq $role "controller" }}
    - name: format
      {{- include "moldau.container" (list $ $own) | nindent 6 }}
      {{- include "moldau.format" (list $ $own) | nindent 6 }}
  {{- end }}
  {{- if eq $role "registry" }}
  {{- /* The registry itself would make do with the brokers that are there, which at an installation may be one. */}}
    - name: create-topic
      {{- include "moldau.container" (list $ $own) | nindent 6 }}
      args:
        - kafka-topics
        - --bootstrap-server={{ include "moldau.bootstrap" $ }}
        - --create
        - --if-not-exists
        - --topic=_schemas
        - --partitions=1
        - --config=cleanup.policy=compact
      {{- if $.Values.security.enabled }}
        - --command-config=/etc/moldau/client/client.properties
      volumeMounts:
        - { name: client, mountPath: /etc/moldau/client, readOnly: true }
        - { name: internal-tls, mountPath: /etc/moldau/internal-tls, readOnly: true }
      {{- end }}
  {{- end }}
  containers:
    - name: {{ $role }}
      {{- include "moldau.container" (list $ $own) | nindent 6 }}
      {{- if $isNode }}
      args: [server, --strict, --config, /etc/moldau/config/server.properties]
      {{- else }}
      args: {{- include "moldau.httpArguments" . | nindent 8 }}
      {{- end }}
      env: {{- include "moldau.environment" (list $ $role $own) | nindent 8 }}
      ports:
        {{- if $isNode }}
        - { name: rpc, containerPort: {{ include "moldau.port" "rpc" }} }
        - { name: admin, containerPort: {{ include "moldau.port" "admin" }} }
        {{- else }}
        - { name: http, containerPort: {{ include "moldau.port" $role }} }
        {{- if and (eq $role "sql") $.Values.sql.postgres }}
        - { name: postgres, containerPort: {{ include "moldau.port" "postgres" }} }
        {{- end }}
        {{- end }}
      startupProbe:
        httpGet: { path: /livez, {{ $probe }} }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: {{ div $own.startupSeconds 2 }}
      livenessProbe:
        httpGet: { path: /livez, {{ $probe }} }
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: { path: "/readyz{{ if eq $role "broker" }}?in-sync{{ end }}", {{ $probe }} }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 5
      {{- with $own.preStopSeconds }}
      lifecycle:
        preStop: { sleep: { seconds: {{ . }} } }
      {{- end }}
      {{- if or $files $own.volumeMounts }}
      volumeMounts:
        {{- if $own.storage }}
        - { name: data, mountPath: /var/lib/moldau }
        {{- end }}
        {{- range $folder, $_ := $files }}
        - { name: {{ $folder }}, mountPath: /etc/moldau/{{ $folder }}, readOnly: true }
        {{- end }}
        {{- with $own.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
    {{- with $own.containers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- if or $files $own.volumes }}
  volumes:
    {{- range $folder, $source := $files }}
    - name: {{ $folder }}
      {{- toYaml $source | nindent 6 }}
    {{- end }}
    {{- with $own.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}
