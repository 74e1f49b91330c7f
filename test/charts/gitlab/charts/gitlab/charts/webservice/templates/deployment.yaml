{{- if .Values.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "gitlab.fullname" . }}-default
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
  annotations:
    {{- with .Values.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # Left to the autoscaler.
  replicas: null
  selector:
    matchLabels:
      {{- include "gitlab.selector" . | nindent 6 }}
  template:
    metadata:
      creationTimestamp: null
      labels:
        {{- include "gitlab.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/configmap.yaml") . | sha256sum }}
    spec:
      serviceAccountName: {{ include "webservice.serviceAccount" . }}
      terminationGracePeriodSeconds: 30
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- toYaml .Values.tolerations | nindent 8 }}
      initContainers:
        - name: dependencies
          image: {{ include "gitlab.image" (dict "root" . "name" "webservice") }}
          args: ["/scripts/wait-for-deps"]
          env:
            {{- include "gitlab.env" . | nindent 12 }}
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
[%- if before "10.4.0" %]
        - name: configure
          image: {{ include "gitlab.image" (dict "root" . "name" "webservice") }}
          command: ["sh", "/config/configure"]
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: init-secrets, mountPath: /init-config, readOnly: true}
            - {name: secrets, mountPath: /init-secrets}
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
[%- end %]
      containers:
        - name: webservice
          image: {{ include "gitlab.image" (dict "root" . "name" "webservice") }}
          imagePullPolicy: {{ .Values.global.image.pullPolicy }}
          env:
            {{- include "gitlab.env" . | nindent 12 }}
            - name: WORKER_PROCESSES
              value: {{ .Values.[% if before "11.0.0" %]workerProcesses[% else %]workers[% end %] | int | quote }}
            - name: SHUTDOWN_BLACKOUT_SECONDS
              value: {{ .Values.shutdown.blackoutSeconds | int | quote }}
[%- if before "10.4.0" %]
            - name: CONFIG_TEMPLATE_DIRECTORY
              value: /etc/gitlab/config
[%- end %]
          ports:
            - name: http-webservice
              containerPort: {{ .Values.service.externalPort }}
          volumeMounts:
[%- if before "10.4.0" %]
            - name: secrets
              mountPath: /etc/gitlab
[%- end %]
            - name: config
              mountPath: /etc/gitlab/config
            - name: init-secrets
              mountPath: /etc/gitlab/secrets
              readOnly: true
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
        - name: gitlab-workhorse
          image: {{ include "gitlab.image" (dict "root" . "name" "workhorse") }}
          ports:
            - name: http-workhorse
              containerPort: {{ .Values.service.workhorseExternalPort }}
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
      volumes:
        - name: config
          configMap:
            name: {{ include "gitlab.fullname" . }}
            defaultMode: 0440
[%- if before "10.4.0" %]
        - name: secrets
          emptyDir: {}
[%- end %]
        {{- include "gitlab.secretsVolume" . | nindent 8 }}
{{- end }}
