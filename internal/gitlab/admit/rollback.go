package admit

import (
	"context"
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// LiveCharts is implemented by the Facts that can read a cluster.
type LiveCharts interface {
	// ChartLabels returns the label helm.sh/chart of the Deployments in a namespace, by their names.
	ChartLabels(ctx context.Context, namespace string) (map[string]string, error)
}

// checkRollback warns that a Siphon or an Orbit moves to an older chart. ADR 0020 says why that is not refused.
// A GitLabCore is checked against its database.
func checkRollback(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if s.core() != nil || s.plan.Rendered == nil {
		return nil, nil
	}

	var found []finding.Fault
	f := finding.Fault{Severity: finding.Warning, Code: finding.ChartDowngrade, Field: "spec.version"}
	to := s.plan.Chart.Ref
	ran, err := s.ranVersions(ctx, s.plan)
	if err != nil {
		f.Code = finding.NotCompared
		f.Message = "the live objects could not be read, so the running chart version is not known"
		found = append(found, f)
	}

	target, _ := semver.NewVersion(to.Version)
	for _, text := range ran {
		if from, err := semver.StrictNewVersion(text); err == nil && target != nil && target.LessThan(from) {
			f.Message = fmt.Sprintf("chart %s is downgraded from %s to %s", to.Name, from, to.Version)
			f.Remedy = fmt.Sprintf("use %s or later, unless you mean to roll back", from)
			return append(found, f), nil
		}
	}

	return found, nil
}

// ranVersions returns the chart versions of the status and of the Deployments: an adopted, restored
// or re-created resource has no status.
func (r *Reviewer) ranVersions(ctx context.Context, p plan.Plan) ([]string, error) {
	status := p.Resource.Object().GetReleaseStatus()
	cluster, live := r.Facts.(LiveCharts)
	ran := []string{status.LastAttemptedVersion, status.Version}
	if !live {
		return ran, nil
	}

	labels, err := cluster.ChartLabels(ctx, p.Release.Namespace)
	for _, o := range p.Rendered.Objects {
		version, ok := strings.CutPrefix(labels[o.GetName()], p.Chart.Ref.Name+"-")
		if ok && o.GetKind() == "Deployment" {
			version, _, _ = strings.Cut(version, "_") // A label has build metadata after an underscore.
			ran = append(ran, version)
		}
	}

	return ran, err
}
