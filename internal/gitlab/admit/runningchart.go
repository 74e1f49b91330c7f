package admit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkWithoutChart is for a write whose chart has not arrived. Most values mean the same to the
// running chart, so changed ones are checked against that. The last finding says which checks were
// not made.
func (s *subject) checkWithoutChart(ctx context.Context, known finding.Verdict) []finding.Fault {
	if s.request.Inputs != nil || s.request.Baseline != nil || s.plan.Resource == nil || s.core() == nil ||
		!awaitsChart(s.plan.Inputs) {
		return nil
	}

	notice := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ChartPending,
		Field:    "spec.version",
		Message:  "the chart of this version is not available yet, so its schema, the rendered objects and their effect on the running instance are not checked",
		Notes:    []string{"the operator checks these before it applies the version"},
		Fixes:    []finding.Fix{{When: "to see the result first", Do: "repeat the dry run"}},
	}
	running := s.core().Status.RanVersion()
	if running == "" || s.changesOnlyVersion() {
		return []finding.Fault{notice}
	}

	second, err := s.reviewWithChart(ctx, running)
	if err != nil {
		notice = notice.WithNote(
			fmt.Sprintf("the values could not be checked against the running chart %s either", running),
		)
		return []finding.Fault{notice}
	}

	switch {
	case second.Plan.Rendered == nil:
		notice = notice.WithNote(fmt.Sprintf("the running chart %s did not render the values either", running))
	case second.unread != nil || ctx.Err() != nil:
		notice = notice.WithNote(fmt.Sprintf("the check against the running chart %s did not finish either", running))
	default:
		notice = notice.WithNote(fmt.Sprintf("the values were checked against the running chart %s instead", running))
	}

	return append(ofRunningChart(known.Faults, second.Verdict.Faults, running), notice)
}

// awaitsChart reports whether the chart of the target is missing and may still come from the repository.
func awaitsChart(in plan.Inputs) bool {
	_, unread := errors.AsType[*chart.IndexError](in.VersionErr)
	_, pending := errors.AsType[*chart.PendingError](in.ChartErr)
	missing, notFound := errors.AsType[*chart.NotFoundError](in.ChartErr)
	return unread || pending || (notFound && missing.MayExist)
}

func (s *subject) changesOnlyVersion() bool {
	old := s.request.Old
	return old != nil &&
		apiequality.Semantic.DeepEqual(
			withVersion(old, "").Object["spec"],
			withVersion(s.request.New, "").Object["spec"],
		)
}

// reviewWithChart makes the review again, as if the write and the stored resource both named another chart version.
func (s *subject) reviewWithChart(ctx context.Context, version string) (Review, error) {
	req := s.request
	req.New = withVersion(req.New, version)
	if req.Old != nil {
		req.Old = withVersion(req.Old, version)
	}

	other, err := s.subjectOf(req)
	if err == nil {
		err = other.reach(ctx, gathered)
	}
	if err != nil {
		return Review{}, err
	}
	if other.plan.Chart == nil {
		return Review{}, fmt.Errorf("open chart %s: %w", version, other.plan.ChartErr)
	}

	return other.run(ctx)
}

// withVersion returns a copy of a resource that names a Static version. It shares all else with the original.
func withVersion(u *unstructured.Unstructured, version string) *unstructured.Unstructured {
	spec := map[string]any{}
	written, _ := u.Object["spec"].(map[string]any)
	maps.Copy(spec, written)
	spec["version"] = map[string]any{"type": string(v2alpha1.VersionStatic), "version": version}
	content := maps.Clone(u.Object)
	content["spec"] = spec
	return &unstructured.Unstructured{Object: content}
}

// ofRunningChart returns the findings of the running chart that are not known yet. An invalid
// object or a danger to data stays an error. Any other is a warning, since the values may be
// written for the newer chart.
func ofRunningChart(known, found []finding.Fault, running string) []finding.Fault {
	refusing := []finding.Code{
		finding.ObjectInvalid,
		finding.UpdateRefused,
		finding.DataLoss,
		finding.DataDetached,
		finding.ServerRemoved,
		finding.InstanceConflict,
	}
	ofVersion := []finding.Code{finding.VersionDowngrade, finding.UpgradePathBroken}
	var out []finding.Fault
	for i, repeated := range finding.Existing(known, found) {
		f := found[i]
		if repeated || slices.Contains(ofVersion, f.Code) || strings.HasPrefix(f.Field, "spec.version") {
			continue
		}
		if f.Severity == finding.Error && !slices.Contains(refusing, f.Code) {
			f = f.Lower(finding.Because("the values may be written for the newer chart"))
		}
		f.Message = fmt.Sprintf("with the running chart %s: %s", running, f.Message)
		out = append(out, f)
	}

	return out
}
