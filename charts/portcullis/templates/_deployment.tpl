{{- /* A Deployment of the operator: name, account, settings (manager or webhooks) and args are its own. One that is plain has no GitLab kind. */}}
{{- define "portcullis.deployment" -}}
{{- $values := .root.Values }}
{{- $gitlab := and $values.gitlab.enabled (not .plain) }}
{{- $secure := ($values.monitoring.secure).enabled }}
{{- $metricsCertificate := and $secure $values.monitoring.secure.certificateSecret }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .deployment }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "portcullis.labels" .name | nindent 4 }}
spec:
  replicas: {{ .settings.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .name }}
  template:
    {{- include "portcullis.pod" . | nindent 4 }}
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
              containerPort: 9443
            {{- end }}
            - name: metrics
              containerPort: 8080
            - name: probes
              containerPort: 8081
          {{- if .webhooks }}
          # API servers go on calling for a moment after the pod has left the Service.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          {{- end }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
          readinessProbe:
            httpGet:
              path: /readyz
              port: probes
          resources:
            {{- include "portcullis.resources" . | nindent 12 }}
          {{- $certificate := and .webhooks $values.certManager.enabled }}
          {{- if or $gitlab $certificate $metricsCertificate }}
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
          {{- end }}
      {{- if or $gitlab $certificate $metricsCertificate }}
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
        # Without this ConfigMap no chart is pulled; docs/operator/configure.md says how to create it.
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
      {{- end }}
{{- end }}
