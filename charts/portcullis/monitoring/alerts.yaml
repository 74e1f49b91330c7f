# Every rule keeps the label "cluster" apart, which Thanos or Mimir use for the metrics of several clusters.
groups:
  - name: portcullis
    rules:
      - alert: PortcullisWebhooksUnavailable
        expr: |-
          sum by (cluster, name) (increase(apiserver_admission_webhook_rejection_count{
            name=~"(mutate|validate)[.](apps[.]gitlab[.]com|harbor[.]harbor-operator[.]io|portcullis[.]dev)", error_type="calling_webhook_error"
          }[5m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'The API server cannot call {{ $labels.name }}, so the resources that it checks cannot be changed'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhooksunavailable
      - alert: PortcullisWebhooksBypassed
        expr: |-
          sum by (cluster, name) (increase(apiserver_admission_webhook_fail_open_count{
            name=~"validate[.](configmaps[.]apps[.]gitlab[.]com|helm[.]toolkit[.]fluxcd[.]io|argoproj[.]io)"
          }[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The API server cannot call {{ $labels.name }}, and admits changes unchecked'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhooksbypassed
      # The two above fire only while something is applied.
      - alert: PortcullisWebhookPodsDown
        expr: max by (cluster, namespace, deployment) (kube_deployment_status_replicas_available{deployment=~"portcullis-(webhooks|releases)"}) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'No pod of {{ $labels.namespace }}/{{ $labels.deployment }} is available'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhookpodsdown
      - alert: PortcullisChecksSkipped
        expr: sum by (cluster, code) (increase(portcullis_admission_skipped_checks_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'A webhook admitted a resource without a complete check: {{ $labels.code }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullischecksskipped
      - alert: PortcullisNoLeader
        # Only its earlier series show that a cluster exists, so a cluster that is silent for a day is forgotten.
        expr: |-
          max by (cluster) (max_over_time(leader_election_master_status{name="portcullis.portcullis.dev", cluster!=""}[1d]))
          unless on (cluster) leader_election_master_status{name="portcullis.portcullis.dev"} == 1
          or max by (cluster) (leader_election_master_status{name="portcullis.portcullis.dev"}) == 0
          or absent(leader_election_master_status{name="portcullis.portcullis.dev"} == 1)
          unless on () max_over_time(leader_election_master_status{name="portcullis.portcullis.dev", cluster!=""}[1d])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: No replica of portcullis-manager reconciles
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisnoleader
      - alert: PortcullisReconcileFails
        expr: sum by (cluster, controller) (increase(controller_runtime_reconcile_errors_total{controller=~"gitlabcore|gitlabsecrets|siphon|orbit"}[15m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Reconciles of {{ $labels.controller }} fail; the conditions of the resources and the log say why'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisreconcilefails
      - alert: GitLabCertificateExpiresSoon
        expr: portcullis_certificate_expiration_timestamp_seconds - time() < 30 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.key }} of Secret {{ $labels.namespace }}/{{ $labels.secret }} expires in {{ $value | humanizeDuration }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabcertificateexpiressoon
      - alert: PortcullisObjectsRemain
        # A series begins at 1, which increase() alone does not see.
        expr: increase(portcullis_undeleted_objects_total[1h]) > 0 or (portcullis_undeleted_objects_total unless portcullis_undeleted_objects_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.name }} remains after its resource was deleted'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisobjectsremain
      - alert: HarborObjectsRemain
        expr: sum by (cluster, kind) (increase(harbor_operator_objects_left_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'An object remains in Harbor after its {{ $labels.kind }} was deleted'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborobjectsremain
  # "max by" drops the labels of the pod, so that an alert keeps its identity under another leader.
  #
  # When a failure gets another reason, or passes to another alert, the new alert is pending at first. The lines with
  # ALERTS keep the old alert firing until then. An alert that takes over must stand before the one that it replaces.
  - name: portcullis-resources
    rules:
      - alert: PortcullisResourceStalled
        expr: |-
          max by (cluster, kind, namespace, name, reason) (
            portcullis_resource_condition{type="Stalled", status="True", reason!="Suspended"}
            or ALERTS{alertname="PortcullisResourceStalled", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_resource_condition{type="Stalled", status="True", reason!="Suspended"}
              unless on (cluster, kind, namespace, name, reason) ALERTS{alertname="PortcullisResourceStalled", alertstate="firing"}
              or portcullis_resource_condition{type="Ready", reason="HarborUnavailable"}
              unless on (cluster, kind, namespace, name) portcullis_resource_condition{type="Suspended", status="True"}
            )
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} does not continue without you: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcestalled
      - alert: GitLabKeysLost
        expr: max by (cluster, kind, namespace, name) (portcullis_resource_condition{type="KeysPresent", reason="SecretLost"})
        labels: {severity: critical}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} has lost a Secret that its data depends on; do not restart its pods'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabkeyslost
      - alert: GitLabClaimLost
        expr: max by (cluster, kind, namespace, name, reason) (portcullis_resource_condition{type="Ready", reason=~"ClaimTerminating|ClaimLost"})
        labels: {severity: critical}
        annotations:
          summary: 'A claim with data of GitLabCore {{ $labels.namespace }}/{{ $labels.name }} was deleted; do not restart its pod'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabclaimlost
      - alert: GitLabUnavailable
        expr: |-
          max by (cluster, kind, namespace, name) (portcullis_resource_condition{type="Available", status="False"})
          and on (cluster, kind, namespace, name) portcullis_release_info{version!="", phase!="Running"}
          unless on (cluster, kind, namespace, name) portcullis_release_serving
          unless on (cluster, kind, namespace, name) portcullis_resource_suspended == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has a component that does not serve'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabunavailable
      - alert: HarborUnavailable
        expr: max by (cluster, kind, namespace, name) (portcullis_resource_condition{kind=~"(Cluster)?HarborConnection", type="Ready", status!="True", reason!="DeletionBlocked"})
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: 'Harbor cannot be used through {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborunavailable
      - alert: HarborRetentionDeletesMore
        expr: max by (cluster, kind, namespace, name) (portcullis_resource_condition{type="DeletesMore", reason="ScheduledRun"})
        labels: {severity: warning}
        annotations:
          summary: 'The next run of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} deletes artifacts that were kept until now'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborretentiondeletesmore
      - alert: HarborRuleUnmatched
        expr: max by (cluster, kind, namespace, name) (portcullis_resource_condition{type="RuleUnmatched"})
        labels: {severity: warning}
        annotations:
          summary: 'A rule of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} matches nothing'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborruleunmatched
      - alert: HarborRetentionUnchecked
        expr: max by (cluster, kind, namespace, name) (portcullis_resource_condition{kind="RetentionPolicy", type="ArtifactsUnchecked"})
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'What the next run of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} deletes is not known'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborretentionunchecked
      - alert: HarborRobotExpiresSoon
        expr: max by (cluster, kind, namespace, name) (portcullis_token_expiration_timestamp_seconds{kind="Robot"}) - time() < 14 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: 'The token of Robot {{ $labels.namespace }}/{{ $labels.name }} expires within 14 days, and is not renewed'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborrobotexpiressoon
      - alert: PortcullisResourceNotReady
        expr: |-
          max by (cluster, kind, namespace, name) (
            portcullis_resource_condition{kind!~"(Cluster)?HarborConnection", type="Ready", status!="True", reason!="HarborUnavailable"}
            or ALERTS{alertname="PortcullisResourceNotReady", alertstate="firing"}
            and on (cluster, kind, namespace, name) portcullis_resource_condition{type="Ready", reason="HarborUnavailable"}
          )
          unless on (cluster, kind, namespace, name) (
            portcullis_resource_condition{type=~"Stalled|Suspended", status="True"}
            unless on (cluster, kind, namespace, name) (
              ALERTS{alertname="PortcullisResourceNotReady", alertstate="firing"}
              and on (cluster, kind, namespace, name) ALERTS{alertname="PortcullisResourceStalled", alertstate="pending"}
            )
          )
          unless on (cluster, kind, namespace, name) portcullis_upgrade_step_start_timestamp_seconds
          unless on (cluster, kind, namespace, name) (
            (portcullis_upgrade_next_window_timestamp_seconds or portcullis_resource_condition{type="Upgradeable", reason="WaitingForApproval"})
            unless on (cluster, kind, namespace, name) portcullis_resource_condition{type="Available", status="False"}
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has not been Ready for an hour'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcenotready
      - alert: GitLabUpgradeBlocked
        expr: |-
          max by (cluster, kind, namespace, name, reason) (
            portcullis_resource_condition{type="Upgradeable", status="False", reason!~"WaitingForWindow|WaitingForApproval"}
            or ALERTS{alertname="GitLabUpgradeBlocked", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_resource_condition{type="Upgradeable", status="False", reason!~"WaitingForWindow|WaitingForApproval"}
              unless on (cluster, kind, namespace, name, reason) ALERTS{alertname="GitLabUpgradeBlocked", alertstate="firing"}
            )
          )
          unless on (cluster, kind, namespace, name) (
            portcullis_resource_condition{type=~"Stalled|Suspended", status="True"}
            unless on (cluster, kind, namespace, name) (
              ALERTS{alertname="GitLabUpgradeBlocked", alertstate="firing"}
              and on (cluster, kind, namespace, name) ALERTS{alertname="PortcullisResourceStalled", alertstate="pending"}
            )
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} cannot be upgraded: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradeblocked
      - alert: GitLabUpgradeStepStuck
        expr: |-
          max by (cluster, kind, namespace, name, version, step) (
            time() - portcullis_upgrade_step_start_timestamp_seconds{step!~"Backup|BatchedMigrations"} > 2 * 3600
            or time() - portcullis_upgrade_step_start_timestamp_seconds{step="Backup"} > 12 * 3600
            or time() - portcullis_upgrade_step_start_timestamp_seconds{step="BatchedMigrations"} > 72 * 3600
          )
          unless on (cluster, kind, namespace, name) (
            (
              portcullis_resource_condition{type=~"Stalled|Suspended", status="True"}
              or portcullis_resource_condition{type="Upgradeable", reason=~"PreflightFailed|BackupFailed|InstanceUnhealthy"}
            )
            unless on (cluster, kind, namespace, name) (
              ALERTS{alertname="GitLabUpgradeStepStuck", alertstate="firing"}
              and on (cluster, kind, namespace, name) ALERTS{alertname=~"PortcullisResourceStalled|GitLabUpgradeBlocked", alertstate="pending"}
            )
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The upgrade of {{ $labels.namespace }}/{{ $labels.name }} to chart {{ $labels.version }} has been in step {{ $labels.step }} for {{ $value | humanizeDuration }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradestepstuck
      - alert: GitLabUpgradeAwaitsApproval
        expr: |-
          max by (cluster, kind, namespace, name) (
            portcullis_resource_condition{type="Upgradeable", reason="WaitingForApproval"}
            or ALERTS{alertname="GitLabUpgradeAwaitsApproval", alertstate="firing"}
            and on (cluster, kind, namespace, name) ALERTS{alertname=~"PortcullisResourceStalled|GitLabUpgradeBlocked", alertstate="pending"}
          )
          unless on (cluster, kind, namespace, name) portcullis_resource_condition{type="Suspended", status="True"}
        for: 1h
        labels: {severity: info}
        annotations:
          summary: 'The upgrade of GitLabCore {{ $labels.namespace }}/{{ $labels.name }} waits for approval'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradeawaitsapproval
      - alert: GitLabNewerPatch
        expr: |-
          max by (cluster, kind, namespace, name, version) (
            portcullis_release_newer_patch_info
            or ALERTS{alertname="GitLabNewerPatch", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_release_newer_patch_info
              unless on (cluster, kind, namespace, name, version) ALERTS{alertname="GitLabNewerPatch", alertstate="firing"}
            )
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} stays on a fixed version, and chart {{ $labels.version }} is a newer patch'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabnewerpatch
      - alert: GitLabPatchesStopped
        expr: |-
          max by (cluster, kind, namespace, name, reason) (
            portcullis_resource_condition{type="PatchesStopped", status="True"}
            or ALERTS{alertname="GitLabPatchesStopped", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_resource_condition{type="PatchesStopped", status="True"}
              unless on (cluster, kind, namespace, name, reason) ALERTS{alertname="GitLabPatchesStopped", alertstate="firing"}
            )
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} gets no more security patches: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabpatchesstopped
      - alert: GitLabBackupOverdue
        expr: |-
          max by (cluster, kind, namespace, name, reason) (
            portcullis_resource_condition{type="BackupOverdue", status="True"}
            or ALERTS{alertname="GitLabBackupOverdue", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_resource_condition{type="BackupOverdue", status="True"}
              unless on (cluster, kind, namespace, name, reason) ALERTS{alertname="GitLabBackupOverdue", alertstate="firing"}
            )
          )
          unless on (cluster, kind, namespace, name) portcullis_resource_condition{type="Suspended", status="True"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} has an overdue backup: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabbackupoverdue
      - alert: GitLabCertificateUnusable
        expr: |-
          max by (cluster, kind, namespace, name, reason) (
            portcullis_resource_condition{type="CertificateUnusable", status="True"}
            or ALERTS{alertname="GitLabCertificateUnusable", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_resource_condition{type="CertificateUnusable", status="True"}
              unless on (cluster, kind, namespace, name, reason) ALERTS{alertname="GitLabCertificateUnusable", alertstate="firing"}
            )
          )
          unless on (cluster, kind, namespace, name) portcullis_resource_condition{type="Suspended", status="True"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} has a TLS certificate that is unusable or expires soon: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabcertificateunusable
      - alert: GitLabRouteNotServed
        expr: |-
          max by (cluster, kind, namespace, name, reason) (
            portcullis_resource_condition{type="RouteNotServed", status="True"}
            or ALERTS{alertname="GitLabRouteNotServed", alertstate="firing"} and on (cluster, kind, namespace, name) (
              portcullis_resource_condition{type="RouteNotServed", status="True"}
              unless on (cluster, kind, namespace, name, reason) ALERTS{alertname="GitLabRouteNotServed", alertstate="firing"}
            )
          )
          unless on (cluster, kind, namespace, name) portcullis_resource_condition{type="Suspended", status="True"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'GitLabCore {{ $labels.namespace }}/{{ $labels.name }} has a route that is not served: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabroutenotserved
      # The reason is no label, because a second warning changes it and would restart the hour.
      - alert: PortcullisResourceHasWarnings
        expr: max by (cluster, kind, namespace, name) (portcullis_resource_condition{type=~"ConfigWarning|SpecWarning", status="True"})
        for: 1h
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has warnings about its configuration'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcehaswarnings
      # The condition lasts until the next change, so the alert ends after an hour. The range bridges a change of leader.
      - alert: GitLabChangeWarning
        expr: |-
          max by (cluster, kind, namespace, name, reason) (portcullis_resource_condition{type="ChangeWarning", status="True"})
          unless on (cluster, kind, namespace, name, reason) max_over_time(portcullis_resource_condition{type="ChangeWarning", status="True"}[15m] offset 1h)
        labels: {severity: warning}
        annotations:
          summary: 'The last change of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} got a warning: {{ $labels.reason }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabchangewarning
      - alert: PortcullisResourceSuspended
        expr: max by (cluster, kind, namespace, name) (time() - portcullis_resource_suspension_start_timestamp_seconds) > 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has been suspended for {{ $value | humanizeDuration }}'
          runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcesuspended
