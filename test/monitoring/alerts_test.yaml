# Run with: promtool test rules alerts_test.yaml
rule_files: [../../charts/portcullis/monitoring/alerts.yaml]
evaluation_interval: 5m
tests:
  - name: a failed migration is stalled, also under another leader, until it is retried
    interval: 1m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="failed", type="Stalled", status="True", reason="MigrationsFailed", pod="one"}', values: 1x7 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="failed", type="Stalled", status="True", reason="MigrationsFailed", pod="two"}', values: _x8 1x9 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="paused", type="Stalled", status="True", reason="Suspended"}', values: 1x30}
      - {series: 'portcullis_resource_condition{kind="Project", namespace="a", name="apps", type="Stalled", status="True", reason="Conflict"}', values: 1x17 stale}
    alert_rule_test:
      - {alertname: PortcullisResourceStalled, eval_time: 0m}
      - alertname: PortcullisResourceStalled
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: failed, reason: MigrationsFailed}
            exp_annotations:
              summary: 'GitLabCore a/failed does not continue without you: MigrationsFailed'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcestalled
          - exp_labels: {severity: warning, kind: Project, namespace: a, name: apps, reason: Conflict}
            exp_annotations:
              summary: 'Project a/apps does not continue without you: Conflict'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcestalled
      - {alertname: PortcullisResourceStalled, eval_time: 20m}
  - name: an instance is unavailable unless it serves, was never applied or is suspended
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="down", type="Available", status="False", reason="WorkloadsNotReady"}', values: 1x6}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="rolling", type="Available", status="False", reason="WorkloadsNotReady"}', values: 1x6}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="new", type="Available", status="False", reason="WorkloadsNotReady"}', values: 1x6}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="paused", type="Available", status="False", reason="WorkloadsNotReady"}', values: 1x6}
      - {series: 'portcullis_release_info{kind="GitLabCore", namespace="a", name="down", phase="Preparing", version="10.0.2"}', values: 1x6}
      - {series: 'portcullis_release_info{kind="GitLabCore", namespace="a", name="rolling", phase="Running", version="10.0.2"}', values: 1x6}
      - {series: 'portcullis_release_info{kind="GitLabCore", namespace="a", name="new", phase="Preparing"}', values: 1x6}
      - {series: 'portcullis_release_info{kind="GitLabCore", namespace="a", name="paused", phase="Preparing", version="10.0.2"}', values: 1x6}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="refused", type="Available", status="False", reason="ApplyFailed"}', values: 1x6}
      - {series: 'portcullis_release_info{kind="GitLabCore", namespace="a", name="refused", phase="Failed", version="10.0.2"}', values: 1x6}
      - {series: 'portcullis_release_serving{kind="GitLabCore", namespace="a", name="refused"}', values: 1x6}
      - {series: 'portcullis_resource_suspended{kind="GitLabCore", namespace="a", name="down"}', values: 0x6}
      - {series: 'portcullis_resource_suspended{kind="GitLabCore", namespace="a", name="paused"}', values: 1x6}
    alert_rule_test:
      - {alertname: GitLabUnavailable, eval_time: 10m}
      - alertname: GitLabUnavailable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, kind: GitLabCore, namespace: a, name: down}
            exp_annotations:
              summary: 'GitLabCore a/down has a component that does not serve'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabunavailable
  - name: an outage of Harbor is one alert, not one for each resource
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="HarborConnection", namespace="a", name="harbor", type="Ready", status="False", reason="HarborUnavailable"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="HarborConnection", namespace="a", name="fine", type="Ready", status="True", reason="Authenticated"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="Project", namespace="a", name="apps", type="Ready", status="False", reason="HarborUnavailable"}', values: 1x15}
    alert_rule_test:
      - {alertname: HarborUnavailable, eval_time: 10m}
      - alertname: HarborUnavailable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, kind: HarborConnection, namespace: a, name: harbor}
            exp_annotations:
              summary: 'Harbor cannot be used through HarborConnection a/harbor'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborunavailable
      - {alertname: PortcullisResourceNotReady, eval_time: 70m}
  - name: a scheduled retention run that deletes more, a rule that matches nothing, and a forecast that fails
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="RetentionPolicy", namespace="a", name="shop", type="DeletesMore", status="True", reason="ScheduledRun"}', values: 1x9}
      - {series: 'portcullis_resource_condition{kind="ImmutableTagRule", namespace="a", name="shop", type="RuleUnmatched", status="True", reason="NoMatch"}', values: 1x9}
      - {series: 'portcullis_resource_condition{kind="RetentionPolicy", namespace="a", name="shop", type="ArtifactsUnchecked", status="True", reason="ReadFailed"}', values: 1x9}
      - {series: 'portcullis_resource_condition{kind="RetentionPolicy", namespace="a", name="by-hand", type="DeletesMore", status="True", reason="ManualRun"}', values: 1x9}
    alert_rule_test:
      - {alertname: HarborRetentionUnchecked, eval_time: 25m}
      - alertname: HarborRetentionDeletesMore
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: warning, kind: RetentionPolicy, namespace: a, name: shop}
            exp_annotations:
              summary: 'The next run of RetentionPolicy a/shop deletes artifacts that were kept until now'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborretentiondeletesmore
      - alertname: HarborRuleUnmatched
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: warning, kind: ImmutableTagRule, namespace: a, name: shop}
            exp_annotations:
              summary: 'A rule of ImmutableTagRule a/shop matches nothing'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborruleunmatched
      - alertname: HarborRetentionUnchecked
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, kind: RetentionPolicy, namespace: a, name: shop}
            exp_annotations:
              summary: 'What the next run of RetentionPolicy a/shop deletes is not known'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborretentionunchecked
  - name: not Ready for an hour, whatever the reason, unless it is stalled, upgrading or waits for its window
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="slow", type="Ready", status="False", reason="HooksFailed"}', values: 1x5 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="slow", type="Ready", status="Unknown", reason="HooksRunning"}', values: _x6 1x9}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="fine", type="Ready", status="True", reason="ReconcileSucceeded"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="failed", type="Ready", status="False", reason="JobFailed"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="failed", type="Stalled", status="True", reason="JobFailed"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="upgrading", type="Ready", status="Unknown", reason="Upgrading"}', values: 1x15}
      - {series: 'portcullis_upgrade_step_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="upgrading", version="10.0.2", step="Rollout"}', values: 0x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="waiting", type="Ready", status="Unknown", reason="WaitingForWindow"}', values: 1x15}
      - {series: 'portcullis_upgrade_next_window_timestamp_seconds{kind="GitLabCore", namespace="a", name="waiting"}', values: 90000x15}
    alert_rule_test:
      - {alertname: PortcullisResourceNotReady, eval_time: 55m}
      - alertname: PortcullisResourceNotReady
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: slow}
            exp_annotations:
              summary: 'GitLabCore a/slow has not been Ready for an hour'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcenotready
  - name: an alert that is only pending does not fire while the alert for a stalled resource takes over
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="slow", type="Ready", status="False", reason="JobFailed"}', values: 1x20}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="slow", type="Stalled", status="True", reason="JobFailed"}', values: _x12 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="blocked", type="Upgradeable", status="False", reason="BackupFailed"}', values: 1x20}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="blocked", type="Stalled", status="True", reason="BackupFailed"}', values: _x3 1x17}
    alert_rule_test:
      - {alertname: GitLabUpgradeBlocked, eval_time: 15m}
      - {alertname: PortcullisResourceNotReady, eval_time: 1h}
  - name: suspending a stalled resource ends its alert during an outage of Harbor too
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="Project", namespace="a", name="apps", type="Stalled", status="True", reason="Conflict"}', values: 1x3 stale}
      - {series: 'portcullis_resource_condition{kind="Project", namespace="a", name="apps", type="Ready", status="False", reason="HarborUnavailable"}', values: _x4 1x8}
      - {series: 'portcullis_resource_condition{kind="Project", namespace="a", name="apps", type="Suspended", status="True", reason="Suspended"}', values: _x6 1x6}
    alert_rule_test:
      - {alertname: PortcullisResourceStalled, eval_time: 30m}
  - name: each step has its own limit, and a failed step is left to the alert for stalled resources
    interval: 5m
    input_series:
      - {series: 'portcullis_upgrade_step_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="rollout", version="10.0.2", step="Rollout"}', values: 0x36 stale}
      - {series: 'portcullis_upgrade_step_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="backup", version="10.0.2", step="Backup"}', values: 0x156 stale}
      - {series: 'portcullis_upgrade_step_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="batched", version="10.0.2", step="BatchedMigrations"}', values: 0x880}
      - {series: 'portcullis_upgrade_step_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="old-database", version="10.0.2", step="Preflight"}', values: 0x40}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="old-database", type="Upgradeable", status="False", reason="PreflightFailed"}', values: 1x40}
      - {series: 'portcullis_upgrade_step_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="failed", version="10.0.2", step="Migrations"}', values: 0x40}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="failed", type="Stalled", status="True", reason="MigrationsFailed"}', values: 1x40}
    alert_rule_test:
      - {alertname: GitLabUpgradeStepStuck, eval_time: 2h}
      - alertname: GitLabUpgradeStepStuck
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: rollout, version: 10.0.2, step: Rollout}
            exp_annotations:
              summary: 'The upgrade of a/rollout to chart 10.0.2 has been in step Rollout for 3h 0m 0s'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradestepstuck
      - {alertname: GitLabUpgradeStepStuck, eval_time: 12h}
      - alertname: GitLabUpgradeStepStuck
        eval_time: 13h
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: backup, version: 10.0.2, step: Backup}
            exp_annotations:
              summary: 'The upgrade of a/backup to chart 10.0.2 has been in step Backup for 13h 0m 0s'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradestepstuck
      - {alertname: GitLabUpgradeStepStuck, eval_time: 72h}
      - alertname: GitLabUpgradeStepStuck
        eval_time: 73h
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: batched, version: 10.0.2, step: BatchedMigrations}
            exp_annotations:
              summary: 'The upgrade of a/batched to chart 10.0.2 has been in step BatchedMigrations for 3d 1h 0m 0s'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradestepstuck
  - name: an upgrade that cannot begin, unless it only waits for its window
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="blocked", type="Upgradeable", status="False", reason="PreflightRejected"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="waiting", type="Upgradeable", status="False", reason="WaitingForWindow"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="fine", type="Upgradeable", status="True", reason="UpgradePathValid"}', values: 1x15}
    alert_rule_test:
      - {alertname: GitLabUpgradeBlocked, eval_time: 10m}
      - alertname: GitLabUpgradeBlocked
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: blocked, reason: PreflightRejected}
            exp_annotations:
              summary: 'GitLabCore a/blocked cannot be upgraded: PreflightRejected'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradeblocked
  - name: a lost Secret or claim is told at once, and an accepted loss is not
    interval: 1m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="lost", type="KeysPresent", status="False", reason="SecretLost"}', values: 1x2}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="accepted", type="KeysPresent", status="False", reason="LossAccepted"}', values: 1x2}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="renews", type="KeysPresent", status="False", reason="SecretMissing"}', values: 1x2}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="claim", type="Ready", status="False", reason="ClaimTerminating"}', values: 1x2}
    alert_rule_test:
      - alertname: GitLabClaimLost
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: critical, kind: GitLabCore, namespace: a, name: claim, reason: ClaimTerminating}
            exp_annotations:
              summary: 'A claim with data of GitLabCore a/claim was deleted; do not restart its pod'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabclaimlost
      - alertname: GitLabKeysLost
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: critical, kind: GitLabCore, namespace: a, name: lost}
            exp_annotations:
              summary: 'GitLabCore a/lost has lost a Secret that its data depends on; do not restart its pods'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabkeyslost
  - name: a wait for approval only informs, and no wait hides an instance that is not available
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="asks", type="Ready", status="Unknown", reason="WaitingForApproval"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="asks", type="Upgradeable", status="False", reason="WaitingForApproval"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="degraded", type="Ready", status="Unknown", reason="WaitingForWindow"}', values: 1x15}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="degraded", type="Available", status="False", reason="WorkloadsNotReady"}', values: 1x15}
      - {series: 'portcullis_upgrade_next_window_timestamp_seconds{kind="GitLabCore", namespace="a", name="degraded"}', values: 90000x15}
    alert_rule_test:
      - {alertname: GitLabUpgradeBlocked, eval_time: 60m}
      - alertname: GitLabUpgradeAwaitsApproval
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: info, kind: GitLabCore, namespace: a, name: asks}
            exp_annotations:
              summary: 'The upgrade of GitLabCore a/asks waits for approval'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabupgradeawaitsapproval
      - alertname: PortcullisResourceNotReady
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: degraded}
            exp_annotations:
              summary: 'GitLabCore a/degraded has not been Ready for an hour'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcenotready
  - name: a fixed version is told of a newer patch after an hour
    interval: 5m
    input_series:
      - {series: 'portcullis_release_newer_patch_info{kind="GitLabCore", namespace="a", name="fixed", version="10.3.7", gitlab_version="19.3.6"}', values: 1x15}
    alert_rule_test:
      - {alertname: GitLabNewerPatch, eval_time: 30m}
      - alertname: GitLabNewerPatch
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: fixed, version: 10.3.7}
            exp_annotations:
              summary: 'GitLabCore a/fixed stays on a fixed version, and chart 10.3.7 is a newer patch'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabnewerpatch
  - name: an instance without patches is told after an hour
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="old", type="PatchesStopped", status="True", reason="MinorUnmaintained"}', values: 1x15}
    alert_rule_test:
      - {alertname: GitLabPatchesStopped, eval_time: 30m}
      - alertname: GitLabPatchesStopped
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: old, reason: MinorUnmaintained}
            exp_annotations:
              summary: 'GitLabCore a/old gets no more security patches: MinorUnmaintained'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabpatchesstopped
  - name: BackupOverdue is told after 15 minutes, until it is repaired, and not for a suspended instance
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="broken", type="BackupOverdue", status="True", reason="BackupLate"}', values: 1x5 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="suspended", type="BackupOverdue", status="True", reason="BackupLate"}', values: 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="suspended", type="Suspended", status="True", reason="Suspended"}', values: 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="other", type="ConfigWarning", status="True", reason="BackupLate"}', values: 1x8}
    alert_rule_test:
      - {alertname: GitLabBackupOverdue, eval_time: 10m}
      - alertname: GitLabBackupOverdue
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: broken, reason: BackupLate}
            exp_annotations:
              summary: 'GitLabCore a/broken has an overdue backup: BackupLate'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabbackupoverdue
      - {alertname: GitLabBackupOverdue, eval_time: 35m}
  - name: CertificateUnusable is told after 15 minutes, until it is repaired, and not for a suspended instance
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="broken", type="CertificateUnusable", status="True", reason="CertificateExpired"}', values: 1x5 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="suspended", type="CertificateUnusable", status="True", reason="CertificateExpired"}', values: 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="suspended", type="Suspended", status="True", reason="Suspended"}', values: 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="other", type="ConfigWarning", status="True", reason="CertificateExpired"}', values: 1x8}
    alert_rule_test:
      - {alertname: GitLabCertificateUnusable, eval_time: 10m}
      - alertname: GitLabCertificateUnusable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: broken, reason: CertificateExpired}
            exp_annotations:
              summary: 'GitLabCore a/broken has a TLS certificate that is unusable or expires soon: CertificateExpired'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabcertificateunusable
      - {alertname: GitLabCertificateUnusable, eval_time: 35m}
  - name: RouteNotServed is told after 15 minutes, until it is repaired, and not for a suspended instance
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="broken", type="RouteNotServed", status="True", reason="RouteRejected"}', values: 1x5 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="suspended", type="RouteNotServed", status="True", reason="RouteRejected"}', values: 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="suspended", type="Suspended", status="True", reason="Suspended"}', values: 1x8}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="other", type="ConfigWarning", status="True", reason="RouteRejected"}', values: 1x8}
    alert_rule_test:
      - {alertname: GitLabRouteNotServed, eval_time: 10m}
      - alertname: GitLabRouteNotServed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: broken, reason: RouteRejected}
            exp_annotations:
              summary: 'GitLabCore a/broken has a route that is not served: RouteRejected'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabroutenotserved
      - {alertname: GitLabRouteNotServed, eval_time: 35m}
  - name: warnings are told after an hour, also if their reason changes, and until they are fixed
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="typo", type="ConfigWarning", status="True", reason="UnknownValue"}', values: 1x5 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="typo", type="ConfigWarning", status="True", reason="ConfigWarning"}', values: _x6 1x9 stale}
      - {series: 'portcullis_resource_condition{kind="RetentionPolicy", namespace="a", name="apps", type="SpecWarning", status="True", reason="RuleMisread"}', values: 1x15 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="passing", type="ConfigWarning", status="True", reason="NotProvided"}', values: 1x5 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="moved", type="ChangeWarning", status="True", reason="DataDetached"}', values: 1x20}
    alert_rule_test:
      - {alertname: PortcullisResourceHasWarnings, eval_time: 55m}
      - alertname: PortcullisResourceHasWarnings
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: info, kind: GitLabCore, namespace: a, name: typo}
            exp_annotations:
              summary: 'GitLabCore a/typo has warnings about its configuration'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcehaswarnings
          - exp_labels: {severity: info, kind: RetentionPolicy, namespace: a, name: apps}
            exp_annotations:
              summary: 'RetentionPolicy a/apps has warnings about its configuration'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcehaswarnings
      - {alertname: PortcullisResourceHasWarnings, eval_time: 85m}
  - name: the warning of a change is told at once and for an hour, and not again after a change of leader
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="moved", type="ChangeWarning", status="True", reason="DataDetached", pod="first"}', values: _x2 1x17 stale}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="moved", type="ChangeWarning", status="True", reason="DataDetached", pod="second"}', values: _x22 1x20}
      - {series: 'portcullis_resource_condition{kind="GitLabCore", namespace="a", name="typo", type="ConfigWarning", status="True", reason="UnknownValue"}', values: 1x40}
    alert_rule_test:
      - {alertname: GitLabChangeWarning, eval_time: 5m}
      - alertname: GitLabChangeWarning
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: moved, reason: DataDetached}
            exp_annotations:
              summary: 'The last change of GitLabCore a/moved got a warning: DataDetached'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabchangewarning
      - alertname: GitLabChangeWarning
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: moved, reason: DataDetached}
            exp_annotations:
              summary: 'The last change of GitLabCore a/moved got a warning: DataDetached'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabchangewarning
      - {alertname: GitLabChangeWarning, eval_time: 75m}
      - {alertname: GitLabChangeWarning, eval_time: 115m}
      - {alertname: GitLabChangeWarning, eval_time: 165m}
  - name: a token that is not renewed is reported 14 days before it expires
    interval: 5m
    input_series:
      - {series: 'portcullis_token_expiration_timestamp_seconds{kind="Robot", namespace="a", name="soon"}', values: 1211400x15}
      - {series: 'portcullis_token_expiration_timestamp_seconds{kind="Robot", namespace="a", name="later"}', values: 9000000x15}
    alert_rule_test:
      - {alertname: HarborRobotExpiresSoon, eval_time: 10m}
      - alertname: HarborRobotExpiresSoon
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, kind: Robot, namespace: a, name: soon}
            exp_annotations:
              summary: 'The token of Robot a/soon expires within 14 days, and is not renewed'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborrobotexpiressoon
  - name: a suspension counts from its start, also across a gap in the metrics
    interval: 5m
    input_series:
      - {series: 'portcullis_resource_suspension_start_timestamp_seconds{kind="GitLabCore", namespace="a", name="paused"}', values: 0x280 stale _x3 0x20}
    alert_rule_test:
      - {alertname: PortcullisResourceSuspended, eval_time: 24h}
      - alertname: PortcullisResourceSuspended
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: warning, kind: GitLabCore, namespace: a, name: paused}
            exp_annotations:
              summary: 'GitLabCore a/paused has been suspended for 1d 1h 0m 0s'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisresourcesuspended
  - name: an outage of each webhook, and checks that were skipped
    interval: 1m
    input_series:
      - {series: 'apiserver_admission_webhook_rejection_count{name="mutate.harbor.harbor-operator.io", error_type="calling_webhook_error"}', values: 0+1x20}
      - {series: 'apiserver_admission_webhook_rejection_count{name="webhook.cert-manager.io", error_type="calling_webhook_error"}', values: 0+1x20}
      - {series: 'apiserver_admission_webhook_fail_open_count{name="validate.argoproj.io"}', values: 0+1x20}
      - {series: 'apiserver_admission_webhook_fail_open_count{name="validate.helm.toolkit.fluxcd.io"}', values: 4x20}
      - {series: 'kube_deployment_status_replicas_available{namespace="a", deployment="portcullis-webhooks"}', values: 2x4 0x15}
      - {series: 'kube_deployment_status_replicas_available{namespace="a", deployment="portcullis-releases"}', values: 1x20}
      - {series: 'portcullis_admission_skipped_checks_total{code="RenderSkipped"}', values: 0x11 1x80}
      - {series: 'portcullis_admission_skipped_checks_total{code="ChartPending"}', values: 0x13 1x80}
      - {series: 'portcullis_admission_skipped_checks_total{code="CheckFailed"}', values: 0x90}
    alert_rule_test:
      - alertname: PortcullisWebhooksUnavailable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, name: mutate.harbor.harbor-operator.io}
            exp_annotations:
              summary: 'The API server cannot call mutate.harbor.harbor-operator.io, so the resources that it checks cannot be changed'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhooksunavailable
      - alertname: PortcullisWebhooksBypassed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, name: validate.argoproj.io}
            exp_annotations:
              summary: 'The API server cannot call validate.argoproj.io, and admits changes unchecked'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhooksbypassed
      - {alertname: PortcullisWebhookPodsDown, eval_time: 5m}
      - alertname: PortcullisWebhookPodsDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: a, deployment: portcullis-webhooks}
            exp_annotations:
              summary: 'No pod of a/portcullis-webhooks is available'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhookpodsdown
      - {alertname: PortcullisChecksSkipped, eval_time: 10m}
      - alertname: PortcullisChecksSkipped
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, code: ChartPending}
            exp_annotations:
              summary: 'A webhook admitted a resource without a complete check: ChartPending'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullischecksskipped
          - exp_labels: {severity: warning, code: RenderSkipped}
            exp_annotations:
              summary: 'A webhook admitted a resource without a complete check: RenderSkipped'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullischecksskipped
      - {alertname: PortcullisChecksSkipped, eval_time: 80m}
  - name: the operator itself
    interval: 1m
    input_series:
      - {series: 'apiserver_admission_webhook_rejection_count{name="mutate.apps.gitlab.com", error_type="calling_webhook_error"}', values: 0+1x70}
      - {series: 'apiserver_admission_webhook_rejection_count{name="validate.apps.gitlab.com", error_type="no_error"}', values: 0+1x70}
      - {series: 'leader_election_master_status{name="portcullis.portcullis.dev"}', values: 1x20 0x50}
      - {series: 'controller_runtime_reconcile_errors_total{controller="siphon"}', values: 0+1x70}
      - {series: 'controller_runtime_reconcile_errors_total{controller="orbit"}', values: 3x70}
    alert_rule_test:
      - alertname: PortcullisWebhooksUnavailable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, name: mutate.apps.gitlab.com}
            exp_annotations:
              summary: 'The API server cannot call mutate.apps.gitlab.com, so the resources that it checks cannot be changed'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portculliswebhooksunavailable
      - {alertname: PortcullisNoLeader, eval_time: 20m}
      - alertname: PortcullisNoLeader
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'No replica of portcullis-manager reconciles'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisnoleader
      - {alertname: PortcullisReconcileFails, eval_time: 25m}
      - alertname: PortcullisReconcileFails
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, controller: siphon}
            exp_annotations:
              summary: 'Reconciles of siphon fail; the conditions of the resources and the log say why'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisreconcilefails
  - name: certificates, and what deletions leave
    interval: 5m
    input_series:
      - {series: 'portcullis_certificate_expiration_timestamp_seconds{namespace="a", name="gitlab", secret="tls", key="tls.crt"}', values: 90000x15}
      - {series: 'portcullis_certificate_expiration_timestamp_seconds{namespace="a", name="gitlab", secret="ca", key="ca.crt"}', values: 9000000x15}
      - {series: 'portcullis_undeleted_objects_total{kind="GatewayClass", name="a.gitlab"}', values: _x2 1x30}
      - {series: 'harbor_operator_objects_left_total{kind="Project"}', values: 0 0 1x30}
      - {series: 'harbor_operator_objects_left_total{kind="User"}', values: 0x30}
    alert_rule_test:
      - alertname: GitLabCertificateExpiresSoon
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a, name: gitlab, secret: tls, key: tls.crt}
            exp_annotations:
              summary: 'tls.crt of Secret a/tls expires in 1d 0h 0m 0s'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#gitlabcertificateexpiressoon
      - alertname: PortcullisObjectsRemain
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: GatewayClass, name: a.gitlab}
            exp_annotations:
              summary: 'GatewayClass a.gitlab remains after its resource was deleted'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisobjectsremain
      - {alertname: PortcullisObjectsRemain, eval_time: 90m}
      - alertname: HarborObjectsRemain
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: Project}
            exp_annotations:
              summary: 'An object remains in Harbor after its Project was deleted'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#harborobjectsremain
      - {alertname: HarborObjectsRemain, eval_time: 90m}
  - name: an operator whose pods are gone has no leader
    interval: 1m
    input_series:
      - {series: 'leader_election_master_status{name="portcullis.portcullis.dev"}', values: 1x20 stale}
    alert_rule_test:
      - {alertname: PortcullisNoLeader, eval_time: 20m}
      - alertname: PortcullisNoLeader
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 'No replica of portcullis-manager reconciles'
              runbook_url: https://github.com/portcullis-operator/portcullis/blob/main/docs/alerts.md#portcullisnoleader
