{{/* Not empty where the pods use s3cmd, which is always in the published chart. */}}
{{- define "toolbox.usesS3" -}}
{{- with .Values.backups.objectStorage -}}
{{- if or (eq (toString .backend) "s3") (and (not .backend) .config.secret) }}[% if since "10.0.0" %]yes[% end %]{{ end -}}
{{- end -}}
{{- end -}}

{{/* What a pod does before it waits or backs up. */}}
{{- define "toolbox.setup" -}}
{{- if include "toolbox.usesS3" . -}}
[%- if since "10.4.0" %]
{{- "test -f /etc/gitlab/.s3cfg && cp /etc/gitlab/.s3cfg $HOME/.s3cfg; " -}}
[%- else %]
{{- "cp /etc/gitlab/.s3cfg $HOME/.s3cfg && " -}}
[%- end %]
{{- end -}}
{{- end -}}

{{/* Before 10.6 an init container moves the settings of s3cmd. Later they are mounted where they are read. */}}
{{- define "toolbox.initContainers" -}}
[%- if before "10.6.0" %]
{{- if .Values.backups.objectStorage.config.secret }}
initContainers:
  - name: configure
    image: {{ include "gitlab.image" (dict "root" . "name" "toolbox") }}
    command: ["sh", "-c", "cp -r -L /init-config/objectstorage/. /init-secrets/"]
    volumeMounts:
      - {name: backups, mountPath: /init-config}
      - {name: toolbox-secrets, mountPath: /init-secrets}
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
{{- end }}
[%- end %]
{{- end -}}

{{- define "toolbox.mounts" -}}
{{- if .Values.backups.objectStorage.config.secret }}
- {name: toolbox-secrets, mountPath: /etc/gitlab}
{{- end }}
{{- end -}}

{{- define "toolbox.volumes" -}}
{{- with .Values.backups.objectStorage.config.secret }}
- name: toolbox-secrets
[%- if before "10.6.0" %]
  emptyDir: {}
- name: backups
[%- end %]
  projected:
    sources:
      - secret:
          name: {{ . }}
          optional: true
          items:
            - key: {{ $.Values.backups.objectStorage.config.key | default "config" }}
              path: [% if before "10.6.0" %]objectstorage/[% end %].s3cfg
{{- end }}
{{- end -}}
