{{- /* A Deployment of the operator: name, account, args and the settings below key are its own. One that is plain has no GitLab kind. */}}
{{- define "portcullis.deployment" -}}
{{- $values := .root.Values }}
{{- $gitlab := and $values.gitlab.enabled (not .plain) }}
{{- $secure := ($values.monitoring.secure).enabled }}
{{- $metricsCertificate := and $secure $values.monitoring.secure.certificateSecret }}
{{- $certificate := and .webhooks $values.certManager.enabled }}
{{- $ports := include "portcullis.ports" . | fromYaml }}
{{- $volumes := concat ($values.pods.volumes | default list) (.settings.volumes | default list) }}
{{- $mounts := concat ($values.pods.volumeMounts | default list) (.settings.volumeMounts | default list) }}
{{- include "portcullis.checkDeployment" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .deployment }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "portcullis.labels" .name | nindent 4 }}
spec:
  replicas: {{ .settings.replicas }}
  {{- if .settings.hostNetwork }}
  # A new pod may need the node of an old one, which holds the ports.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .name }}
  template:
    {{- include "portcullis.pod" . | nindent 4 }}
      {{- if .settings.hostNetwork }}
      hostNetwork: true
      {{- end }}
      {{- with .settings.dnsPolicy | default (and .settings.hostNetwork "ClusterFirstWithHostNet") }}
      dnsPolicy: {{ . }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: {{ .name }}
          matchLabelKeys: [pod-template-hash]
      containers:
        - {{ include "portcullis.container" .root | indent 10 | trim }}
          args:
            {{- range .args }}
            - {{ . }}
            {{- end }}
            {{- if .webhooks }}
            - --webhook-port={{ $ports.webhook }}
            {{- end }}
            - --metrics-bind-address=:{{ $ports.metrics }}
            - --health-probe-bind-address=:{{ $ports.probes }}
            {{- if $gitlab }}
            - --render-workers={{ .settings.renderWorkers }}
            {{- end }}
            {{- with $values.watchNamespaces }}
            - --watch-namespaces={{ join "," . }}
            {{- end }}
            {{- if $secure }}
            - --metrics-secure
            {{- end }}
            {{- if $metricsCertificate }}
            - --metrics-cert-dir=/etc/portcullis/metrics-certificate
            {{- end }}
            {{- range .settings.args }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- if $gitlab }}
            - name: ENABLE_BRIDGE
              value: "true"
            - name: DYNAMIC_CHART_KEYRING
              value: /etc/portcullis/chart-keys/keyring
            {{- end }}
            {{- with $values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if .webhooks }}
            - name: webhook
              containerPort: {{ $ports.webhook }}
            {{- end }}
            - name: metrics
              containerPort: {{ $ports.metrics }}
            - name: probes
              containerPort: {{ $ports.probes }}
          {{- if .webhooks }}
          # API servers go on calling for a moment after the pod has left the Service.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          {{- end }}
          {{- with .settings.startupProbe }}
          startupProbe:
            {{- include "portcullis.probe" (dict "path" "/healthz" "own" .) | nindent 12 }}
          {{- end }}
          livenessProbe:
            {{- include "portcullis.probe" (dict "path" "/healthz" "own" .settings.livenessProbe) | nindent 12 }}
          readinessProbe:
            {{- include "portcullis.probe" (dict "path" "/readyz" "own" .settings.readinessProbe) | nindent 12 }}
          resources:
            {{- include "portcullis.resources" . | nindent 12 }}
          {{- if or $gitlab $certificate $metricsCertificate $mounts }}
          volumeMounts:
            {{- if $metricsCertificate }}
            - name: metrics-certificate
              mountPath: /etc/portcullis/metrics-certificate
              readOnly: true
            {{- end }}
            {{- if $gitlab }}
            - name: pulled-charts
              mountPath: /tmp/gitlab-operator-charts
            - name: chart-keys
              mountPath: /etc/portcullis/chart-keys
              readOnly: true
            {{- end }}
            {{- if $certificate }}
            - name: certificate
              mountPath: /etc/portcullis/certificate
              readOnly: true
            {{- end }}
            {{- with $mounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
      {{- if or $gitlab $certificate $metricsCertificate $volumes }}
      volumes:
        {{- with $metricsCertificate }}
        - name: metrics-certificate
          secret:
            secretName: {{ . | quote }}
        {{- end }}
        {{- if $gitlab }}
        - name: pulled-charts
          emptyDir:
            sizeLimit: 1Gi
        # If it exists, this ConfigMap replaces GitLab's signing key in the image.
        - name: chart-keys
          configMap:
            name: {{ $values.chartKeys }}
            optional: true
        {{- end }}
        {{- if $certificate }}
        - name: certificate
          secret:
            secretName: {{ include "portcullis.certificate" .root }}
        {{- end }}
        {{- with $volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
{{- end }}
