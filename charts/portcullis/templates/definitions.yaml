{{- /* Kept when the chart is uninstalled, and never pruned by Argo CD: a definition that goes takes every resource along, and its workloads. Policies come with the
     GitLab kinds and with the check of releases. */}}
{{- range $folder, $wing := dict "gitlab" "gitlab" "policy" "gitlab" "harbor" "harbor" }}
{{- $settings := get $.Values $wing }}
{{- if and (or $settings.enabled (and (eq $folder "policy") $.Values.releases.enabled)) $settings.definitions }}
{{- range $path, $_ := $.Files.Glob (printf "files/definitions/%s/*.yaml" $folder) }}
{{ $.Files.Get $path | replace "\n  annotations:\n" "\n  annotations:\n    helm.sh/resource-policy: keep\n    argocd.argoproj.io/sync-options: Prune=false,Delete=false\n" }}
{{- end }}
{{- end }}
{{- end }}
