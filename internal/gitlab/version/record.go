package version

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Record is the part of a GitLabCore's status that says how far its database has been migrated. It is stored in a
// ConfigMap that outlives the resource, so that a recreated GitLabCore cannot run an older GitLab on that database.
type Record struct {
	// Version is the last chart version that was applied completely.
	Version string
	// GitLabVersion is the GitLab version that was deployed with that chart.
	GitLabVersion string
	// Attempted is the last chart version whose migrations may have started.
	Attempted string
	// Target is the chart version that the current upgrade leads to, or that a first installation has yet to serve
	// with. It is empty at any other time.
	Target string
	// Upgrade is the upgrade step in progress, or nil.
	Upgrade *v2alpha1.UpgradeStatus
	// Backup is the last backup that was made before an upgrade, or nil.
	Backup *v2alpha1.BackupRecord
}

// The ConfigMap keys that hold a Record.
const (
	keyVersion   = "version"
	keyGitLab    = "gitlabVersion"
	keyAttempted = "lastAttemptedVersion"
	keyTarget    = "targetVersion"
	keyUpgrade   = "upgrade"
	keyBackup    = "backup"
)

const recordNameSuffix = "-version-record"

// RecordName returns the name of the ConfigMap that holds a release's Record.
func RecordName(release string) string { return release + recordNameSuffix }

// ChartInfoName returns the name of the ConfigMap in which the GitLab chart states its own version.
func ChartInfoName(release string) string { return release + "-gitlab-chart-info" }

// RecordOf extracts the Record from a status. An upgrade step that has not changed anything yet is left out.
func RecordOf(status *v2alpha1.GitLabCoreStatus) Record {
	record := Record{
		Version:       status.Version,
		GitLabVersion: status.GitLabVersion,
		Attempted:     status.LastAttemptedVersion,
		Upgrade:       status.BegunHop(),
		Backup:        status.LastBackup,
	}
	if record.Upgrade != nil {
		record.Target = status.TargetVersion
	}
	return record
}

// Restore writes the record back into a status.
func (r Record) Restore(status *v2alpha1.GitLabCoreStatus) {
	status.Version = r.Version
	status.GitLabVersion = r.GitLabVersion
	status.LastAttemptedVersion = r.Floor()
	status.TargetVersion = cmp.Or(r.Target, r.Floor())
	status.Upgrade = r.Upgrade
	if r.Backup != nil {
		status.LastBackup = r.Backup
	}
}

// Floor returns the lowest chart version that the instance may run, which is the later of Version and Attempted.
// It returns "" if the instance has never run.
func (r Record) Floor() string {
	if r.Attempted == "" || isLater(r.Version, r.Attempted) {
		return r.Version
	}
	return r.Attempted
}

// NeverServed reports whether the record is of a first installation that has not served yet, and so has no data.
// It is false for the records of earlier operators, which cannot tell.
func (r Record) NeverServed() bool { return r.Target != "" && r.Upgrade == nil }

// WithNeverServed returns the record with NeverServed set. A record with an upgrade in progress is returned unchanged.
func (r Record) WithNeverServed(neverServed bool) Record {
	if r.Upgrade != nil {
		return r
	}

	r.Target = ""
	if neverServed {
		r.Target = r.Floor()
	}
	return r
}

// SetServed ends a first installation in the ConfigMap data of a record for which NeverServed is true.
func SetServed(data map[string]string) { delete(data, keyTarget) }

// IsAheadOf reports whether r has a higher Floor than other. Progress within one version is not compared, because
// using the older record can at worst repeat an upgrade step, which is safe.
func (r Record) IsAheadOf(other Record) bool { return isLater(r.Floor(), other.Floor()) }

// isLater reports whether version a is later than b. An empty or invalid version counts as the lowest version.
func isLater(a, b string) bool {
	return parseOrLowest(a).GreaterThan(parseOrLowest(b))
}

func parseOrLowest(text string) *semver.Version {
	version, err := semver.StrictNewVersion(text)
	if err != nil {
		return semver.New(0, 0, 0, "0", "") // No version sorts before 0.0.0-0.
	}
	return version
}

// Data returns the record as ConfigMap data. Empty fields are omitted.
func (r Record) Data() map[string]string {
	data := map[string]string{
		keyVersion:   r.Version,
		keyGitLab:    r.GitLabVersion,
		keyAttempted: r.Attempted,
		keyTarget:    r.Target,
	}
	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })

	if r.Upgrade != nil {
		if encoded, err := json.Marshal(r.Upgrade); err == nil {
			data[keyUpgrade] = string(encoded)
		}
	}
	if r.Backup != nil {
		if encoded, err := json.Marshal(r.Backup); err == nil {
			data[keyBackup] = string(encoded)
		}
	}
	return data
}

// ParseRecord reads a Record from ConfigMap data.
// Its errors never quote the data, because their reader may not be allowed to see the ConfigMap.
func ParseRecord(data map[string]string) (Record, error) {
	valueOf := func(key string) string { return strings.TrimSpace(data[key]) }

	for _, key := range []string{keyVersion, keyAttempted, keyTarget} {
		if valueOf(key) == "" {
			continue
		}
		if _, err := parse(valueOf(key)); err != nil {
			return Record{}, fmt.Errorf("key %s must hold a semantic version such as 10.4.1", key)
		}
	}

	record := Record{
		Version:       valueOf(keyVersion),
		GitLabVersion: parseGitLabVersion(data),
		Attempted:     valueOf(keyAttempted),
		Target:        valueOf(keyTarget),
		Backup:        parseBackup(valueOf(keyBackup)),
	}
	if record.Floor() == "" {
		return Record{}, fmt.Errorf("key %s is missing", keyVersion)
	}

	if encoded := valueOf(keyUpgrade); encoded != "" {
		record.Upgrade = &v2alpha1.UpgradeStatus{}
		err := json.Unmarshal([]byte(encoded), record.Upgrade)
		if err != nil || !isValidUpgrade(record.Upgrade) {
			return Record{}, fmt.Errorf("key %s must hold status.upgrade as JSON", keyUpgrade)
		}
	}
	return record, nil
}

// parseBackup returns nil for a missing or invalid entry. The entry is only informative, so it cannot fail the record.
func parseBackup(encoded string) *v2alpha1.BackupRecord {
	var backup v2alpha1.BackupRecord
	err := json.Unmarshal([]byte(encoded), &backup)
	if err != nil || backup.FinishedAt.IsZero() {
		return nil
	}
	return &backup
}

// isValidUpgrade reports whether the operator could have recorded this upgrade status.
func isValidUpgrade(upgrade *v2alpha1.UpgradeStatus) bool {
	switch upgrade.Step {
	case v2alpha1.UpgradePreMigrations,
		v2alpha1.UpgradeRollout,
		v2alpha1.UpgradeMigrations,
		v2alpha1.UpgradeRestart,
		v2alpha1.UpgradeBatchedMigrations:
		_, err := parse(upgrade.Version)
		return err == nil && !upgrade.StepStartedAt.IsZero()
	case v2alpha1.UpgradeWindow, v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup:
		// These steps only prepare an upgrade, and are never recorded.
	}
	return false
}

// ParseChartInfo reads a Record from the chart's own chart-info ConfigMap, which also exists in a release that Helm
// installed. The Record is empty if the ConfigMap states no chart version.
func ParseChartInfo(data map[string]string) (Record, error) {
	const key = "gitlabChartVersion"
	if data[key] == "" {
		return Record{}, nil
	}

	// Flux appends the revision of the chart's source as build metadata, which no published chart has.
	withoutMetadata, _, _ := strings.Cut(strings.TrimSpace(data[key]), "+")
	chartVersion, err := parse(withoutMetadata)
	if err != nil {
		return Record{}, fmt.Errorf("key %s must hold a semantic version such as 10.4.1", key)
	}
	return Record{Version: chartVersion, GitLabVersion: parseGitLabVersion(data)}, nil
}

// parseGitLabVersion returns the GitLab version in the data of either ConfigMap, without a leading "v".
func parseGitLabVersion(data map[string]string) string {
	tag := strings.TrimSpace(data[keyGitLab])
	version, err := parse(strings.TrimPrefix(tag, "v"))
	if err != nil {
		return "" // An image tag need not be a version. The next render fills in the field.
	}
	return version
}
