# The manual as a site: "mkdocs serve" shows it, and CI runs "mkdocs build". Both need mkdocs-material.
site_name: Portcullis
site_description: An admission webhook and operator for GitLab and Harbor
repo_url: https://github.com/portcullis-operator/portcullis
edit_uri: edit/main/docs/
site_dir: .cache/site
strict: true
hooks: [scripts/site_callouts.py, scripts/site_links.py, scripts/site_lists.py]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
exclude_docs: |
  *.go
not_in_nav: |
  /project/adr/0*.md

theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.footer, navigation.indexes, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey}
extra_css: [site.css]
markdown_extensions:
  - admonition
  - sane_lists
  - tables
  - toc: {permalink: true}
  - pymdownx.highlight: {pygments_lang_class: true}
  - pymdownx.superfences

nav:
  - Start:
      - README.md
      - concepts.md
      - Try a simulated GitLab: start/gitlab.md
      - Try a simulated Harbor: start/harbor.md
      - Try the CLI: start/repository.md
      - troubleshooting.md
  - Operator:
      - operator/install.md
      - operator/admission.md
      - With Flux or Argo CD: operator/flux-and-argocd.md
      - operator/policies.md
      - operator/configure.md
      - operator/hardening.md
      - Monitoring: operator/monitoring.md
      - alerts.md
      - In your own tests: operator/webhooktest.md
  - GitLab:
      - gitlab/run.md
      - gitlab/networking.md
      - gitlab/configure.md
      - gitlab/operate.md
      - gitlab/data.md
      - gitlab/status.md
      - gitlab/upgrade.md
      - gitlab/backup.md
      - gitlab/from-helm.md
      - gitlab/back-to-helm.md
      - gitlab/secrets.md
      - gitlab/openbao.md
      - gitlab/addons.md
  - Harbor:
      - harbor/manage.md
      - harbor/retention.md
      - harbor/import.md
  - CLI:
      - command/install.md
      - command/helm.md
      - command/check.md
      - command/review.md
      - command/configure.md
      - command/pipelines.md
      - command/not-checked.md
  - Reference:
      - Finding codes:
          - reference/codes/index.md
          - Values and files: reference/codes/values.md
          - Objects and changes: reference/codes/objects.md
          - GitLab findings: reference/codes/gitlab.md
          - Harbor findings: reference/codes/harbor.md
      - reference/repositories.md
      - reference/checks.md
      - reference/changes.md
      - The operator's rules:
          - Installation: reference/installation.md
          - Webhooks: reference/webhooks.md
          - GitLab's values: reference/gitlab-values.md
          - GitLab's upgrades: reference/upgrades.md
          - GitLab's Secrets: reference/secrets.md
          - Harbor's kinds: reference/harbor.md
          - Harbor's retention: reference/retention.md
      - API: reference/api.md
      - Conditions of GitLab: reference/conditions-gitlab.md
      - Conditions of Harbor: reference/conditions-harbor.md
      - reference/labels.md
      - CLI commands: reference/cli.md
      - reference/output.md
      - reference/limits.md
      - reference/compatibility.md
  - Project:
      - project/architecture.md
      - project/releases.md
      - Decisions: [project/adr/README.md]
      - project/measurements.md
