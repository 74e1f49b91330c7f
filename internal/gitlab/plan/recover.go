package plan

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// Recovery is the latest version that a GitLab instance is known to have run.
type Recovery struct {
	version.Record

	// Source names the ConfigMap that the Record comes from. It is empty if no ConfigMap is ahead of the status.
	Source string
	// Problem is a message for the user if an invalid ConfigMap leaves the version unknown.
	Problem string
}

// Recover finds the version that a GitLab instance last ran. The status alone is not enough: it is lost when the
// GitLabCore is recreated, and is empty when a Helm release is adopted.
//
// Recover compares the status with the operator's version record and with the chart's own chart-info ConfigMap.
// chartInfos lists further names that the chart-info ConfigMap may have.
func Recover(ctx context.Context, objects Objects, core *v2alpha1.GitLabCore, chartInfos ...string) (Recovery, error) {
	recovery := Recovery{Record: version.RecordOf(&core.Status)}
	if !isRequestableName(core.Name) {
		return recovery, nil // The check against the CRD refuses the name.
	}

	owner, content, err := readVersionRecord(ctx, objects, core)
	if err != nil {
		return Recovery{}, err
	}
	recovery.updateFrom(version.RecordName(owner), content, version.ParseRecord)

	chartInfoNames := append([]string{version.ChartInfoName(core.Name)}, chartInfos...)
	for _, name := range chartInfoNames {
		content, err := readVersionConfigMap(ctx, objects, core.Namespace, name)
		if err != nil {
			return Recovery{}, err
		}
		recovery.updateFrom(name, content, version.ParseChartInfo)
	}
	return recovery, nil
}

// updateFrom takes the version in the named ConfigMap if it is later than the version found so far.
func (r *Recovery) updateFrom(name string, content Content, parse func(map[string]string) (version.Record, error)) {
	if content.Presence != Present {
		return
	}

	record, err := parse(content.Data)
	if err != nil {
		// An invalid ConfigMap matters only if no earlier source had a version.
		if r.Floor() == "" {
			r.Problem = fmt.Sprintf("the version that ran is not known: in ConfigMap %s, %v; "+
				"correct it, or delete it for a fresh install", name, err)
		}
		return
	}

	if record.IsAheadOf(r.Record) {
		r.Record = record
		r.Source = name
	}
}

func readVersionConfigMap(ctx context.Context, objects Objects, namespace, name string) (Content, error) {
	content, err := objects.ConfigMap(ctx, namespace, name)
	if err != nil {
		return Content{}, fmt.Errorf("read the version that ran from ConfigMap %s: %w", name, err)
	}
	return content, nil
}
