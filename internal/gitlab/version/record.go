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

// RecordName is the name of the ConfigMap that holds the Record of an instance.
func RecordName(release string) string { return release + "-version-record" }

// ChartInfoName is the name of the ConfigMap in which the GitLab chart states its version.
func ChartInfoName(release string) string { return release + "-gitlab-chart-info" }

// Record is the part of a GitLabCore's status that must outlive the resource: how far the database was migrated.
type Record struct {
	// Version is the chart that was applied completely, and GitLabVersion the GitLab it deploys.
	Version, GitLabVersion string
	// Attempted is the last chart whose migrations may have started.
	Attempted string
	// Target is where Upgrade leads. Both are empty outside upgrades.
	Target  string
	Upgrade *v2alpha1.UpgradeStatus
	// Backup is the last one that was made before an upgrade, nil for none.
	Backup *v2alpha1.BackupRecord
}

// RecordOf returns the record of a status.
func RecordOf(s *v2alpha1.GitLabCoreStatus) Record {
	r := Record{
		Version:       s.Version,
		GitLabVersion: s.GitLabVersion,
		Attempted:     s.LastAttemptedVersion,
		Upgrade:       s.BegunHop(),
		Backup:        s.LastBackup,
	}
	if r.Upgrade != nil {
		r.Target = s.TargetVersion
	}
	return r
}

// Restore writes the record into a status.
func (r Record) Restore(s *v2alpha1.GitLabCoreStatus) {
	s.Version, s.GitLabVersion, s.LastAttemptedVersion = r.Version, r.GitLabVersion, r.Floor()
	s.Upgrade, s.TargetVersion = r.Upgrade, cmp.Or(r.Target, r.Floor())
	s.LastBackup = cmp.Or(r.Backup, s.LastBackup)
}

// Floor is the lowest chart version that the instance may run, empty where nothing ran.
func (r Record) Floor() string {
	if compare(r.Version, r.Attempted) > 0 {
		return r.Version
	}
	return cmp.Or(r.Attempted, r.Version)
}

// Ahead reports whether r has a higher floor than other. At the same floor the worst that other can cause is a repeated
// upgrade step, which is safe.
func (r Record) Ahead(other Record) bool { return compare(r.Floor(), other.Floor()) > 0 }

// compare orders versions. A string that is not one comes first.
func compare(a, b string) int {
	parsed := func(text string) *semver.Version {
		if v, err := semver.StrictNewVersion(text); err == nil {
			return v
		}
		return semver.New(0, 0, 0, "0", "")
	}
	return parsed(a).Compare(parsed(b))
}

const (
	keyVersion   = "version"
	keyGitLab    = "gitlabVersion"
	keyAttempted = "lastAttemptedVersion"
	keyTarget    = "targetVersion"
	keyUpgrade   = "upgrade"
	keyBackup    = "backup"
)

// Data returns the record as the data of its ConfigMap.
func (r Record) Data() map[string]string {
	data := map[string]string{
		keyVersion:   r.Version,
		keyGitLab:    r.GitLabVersion,
		keyAttempted: r.Attempted,
		keyTarget:    r.Target,
	}
	if text, err := json.Marshal(r.Upgrade); err == nil && r.Upgrade != nil {
		data[keyUpgrade] = string(text)
	}
	if text, err := json.Marshal(r.Backup); err == nil && r.Backup != nil {
		data[keyBackup] = string(text)
	}

	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })
	return data
}

// ParseRecord is the inverse of Data. Its errors never quote the data, which the reader of the
// message may not be allowed to see.
func ParseRecord(data map[string]string) (Record, error) {
	read := func(key string) string { return strings.TrimSpace(data[key]) }
	for _, key := range []string{keyVersion, keyAttempted, keyTarget} {
		if _, err := parse(read(key)); err != nil && read(key) != "" {
			return Record{}, fmt.Errorf("key %s must hold a semantic version such as 10.4.1", key)
		}
	}

	r := Record{
		Version:       read(keyVersion),
		GitLabVersion: gitLabVersion(data),
		Attempted:     read(keyAttempted),
		Target:        read(keyTarget),
	}
	if r.Floor() == "" {
		return Record{}, fmt.Errorf("key %s is missing", keyVersion)
	}
	if text := read(keyUpgrade); text != "" {
		r.Upgrade = &v2alpha1.UpgradeStatus{}
		if json.Unmarshal([]byte(text), r.Upgrade) != nil || !validUpgrade(r.Upgrade) {
			return Record{}, fmt.Errorf("key %s must hold status.upgrade as JSON", keyUpgrade)
		}
	}

	// It only informs, so one that cannot be read does not make the version unknown.
	backup := new(v2alpha1.BackupRecord)
	if json.Unmarshal([]byte(read(keyBackup)), backup) == nil && !backup.FinishedAt.IsZero() {
		r.Backup = backup
	}

	return r, nil
}

func validUpgrade(u *v2alpha1.UpgradeStatus) bool {
	switch u.Step {
	case v2alpha1.UpgradePreMigrations,
		v2alpha1.UpgradeRollout,
		v2alpha1.UpgradeMigrations,
		v2alpha1.UpgradeRestart,
		v2alpha1.UpgradeBatchedMigrations:
		_, err := parse(u.Version)
		return err == nil && !u.StepStartedAt.IsZero()
	case v2alpha1.UpgradeWindow, v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup:
	}
	return false
}

// ParseChartInfo reads the chart's own ConfigMap. One that states no chart version gives an empty record.
func ParseChartInfo(data map[string]string) (Record, error) {
	const key = "gitlabChartVersion"
	if data[key] == "" {
		return Record{}, nil
	}
	// Flux adds the revision of a chart's source as build metadata, which no published chart has.
	text, _, _ := strings.Cut(strings.TrimSpace(data[key]), "+")
	v, err := parse(text)
	if err != nil {
		return Record{}, fmt.Errorf("key %s must hold a semantic version such as 10.4.1", key)
	}
	return Record{Version: v, GitLabVersion: gitLabVersion(data)}, nil
}

// gitLabVersion is empty for an image tag that is not a version; the next render supplies it.
func gitLabVersion(data map[string]string) string {
	v, _ := parse(strings.TrimPrefix(strings.TrimSpace(data[keyGitLab]), "v"))
	return v
}
