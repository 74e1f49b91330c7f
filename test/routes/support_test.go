package routes_test

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var supportFolder = flag.String("support", "", "a folder with archives of GitLab's chart, which scripts/check_support.sh checks in place of the stand-ins")

// errNoFeature is the result for a subject that a chart is too old for.
var errNoFeature = errors.New("not in this chart")

func TestTheChartsAreSupported(t *testing.T) {
	folder, out := fs.FS(build.Archives(t, charts.GitLab().Marked(), "10.3.0", "10.4.1", "10.5.0", "10.6.0")), t.Output()
	if *supportFolder != "" {
		folder, out = os.DirFS(*supportFolder), os.Stdout
	}
	if failed := reportSupport(t, folder, out); failed > 0 {
		t.Errorf("%d rows failed", failed)
	}
}

func TestAnArchiveThatIsNoChartIsNotSupported(t *testing.T) {
	for _, folder := range []fstest.MapFS{{}, {"gitlab-10.9.0.tgz": {Data: []byte("text")}}} {
		var out strings.Builder
		if reportSupport(t, folder, &out) != 1 || !strings.Contains(out.String(), "FAILED") {
			t.Errorf("got %q", &out)
		}
	}
}

// reportSupport prints one row for each chart and subject, and returns how many failed.
func reportSupport(t *testing.T, folder fs.FS, out io.Writer) (failed int) {
	t.Helper()
	row := func(name, subject string, err error) {
		result := "ok"
		if errors.Is(err, errNoFeature) {
			result = err.Error()
		} else if err != nil {
			result = "FAILED: " + strings.Join(strings.Fields(err.Error()), " ")
			failed++
		}
		_, _ = fmt.Fprintf(out, "%-8s %-44s %s\n", name, subject, result)
	}
	catalogue, problems := chart.OpenCatalogue(folder, chart.DefaultLimits())
	versions, _ := catalogue.Versions("gitlab")
	if len(problems) > 0 {
		row("", "the archives open", fmt.Errorf("%v", problems))
	} else if len(versions) == 0 {
		row("", "the archives open", errors.New("the folder has no archive of the chart gitlab"))
	}
	for _, version := range versions {
		r := reviewerOf(t, catalogue)
		row(version, "the example is quiet", checkExample(t, r, version))
		installed := review(t, r, nil, core(t, version, guarded...))
		if installed.Plan.Rendered == nil {
			row(version, "every component renders", fmt.Errorf("%v", installed.Verdict.Errors()))
			continue
		}
		row(version, "every component is understood", noneOf(detached(installed)))
		row(version, "reads the values that the operator derives", checkDerivedValues(t, installed.Plan.Check()))
		for _, e := range harmfulEdits {
			row(version, "guards "+e.guard, checkGuard(t, r, installed.Plan.Chart, e))
		}
		_, err := upgrade.Preflight{}.Job(installed.Plan.Rendered.WithHooks())
		row(version, "the preflight can be built", err)
		row(version, "the backup can be built", checkBackup(installed.Plan.Rendered.Objects))
		row(version, "the generated Secrets are accepted", checkGeneratedSecrets(version, installed))
		row(version, "the required stop is read", checkRequiredStop(version, installed.Plan.Chart))
	}
	return failed
}

func noneOf(faults []finding.Fault) error {
	var all []error
	for _, f := range faults {
		if f.Code != finding.ObjectSkipped { // The operator applies no chart's RBAC.
			all = append(all, fmt.Errorf("%s: %s [%s]", f.Field, f.Text(), f.Code))
		}
	}
	return errors.Join(all...)
}

func checkExample(t *testing.T, r *admit.Reviewer, version string) error {
	t.Helper()
	example := testfile.Object(t, testfile.Text(t, "../../examples/gitlab.yaml"))
	example.SetNamespace("prod")
	if err := unstructured.SetNestedStringMap(example.Object, map[string]string{"type": "Static", "version": version}, "spec", "version"); err != nil {
		return err
	}
	return noneOf(review(t, r, nil, example).Verdict.Faults)
}

func checkGuard(t *testing.T, r *admit.Reviewer, c *chart.Chart, e harmfulEdit) error {
	t.Helper()
	if !e.appliesTo(c) {
		return errNoFeature
	}
	if found := reviewEdit(t, r, c.Ref.Version, e.before, e.values); len(withCode(found, finding.DataDetached)) == 0 {
		return fmt.Errorf("no DataDetached for {%s}, but %q", e.values, verdict(found))
	}
	return nil
}

func checkBackup(objects []*unstructured.Unstructured) error {
	at := slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Deployment" && o.GetLabels()["app"] == "toolbox"
	})
	if at < 0 {
		return errors.New("no Deployment has the label app=toolbox")
	}
	job, err := upgrade.Backup{}.Job(objects[at])
	if err != nil {
		return err
	}
	const settings = "/etc/gitlab/.s3cfg"
	if strings.Count(fmt.Sprint(job.Object), settings) < strings.Count(fmt.Sprint(objects[at].Object), settings) {
		return errors.New("the Job does not set up " + settings + " as the toolbox does")
	}
	return nil
}

// checkGeneratedSecrets relies on the review, which checks a GitLabSecrets against its CRD and looks for each mounted Secret.
func checkGeneratedSecrets(version string, installed admit.Review) error {
	declared := slices.ContainsFunc(installed.Plan.Rendered.Objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "GitLabSecrets" })
	if !declared && !versioning.Older(version, "10.5.0") {
		return errors.New("the chart renders no GitLabSecrets")
	}
	return noneOf(append(installed.Verdict.Errors(), withCode(installed.Verdict.Warnings(), finding.NotProvided, finding.ReferenceMissing)...))
}

func checkRequiredStop(version string, c *chart.Chart) error {
	if ofChart, ofGitLab := gitlabchart.RequiredStop(c); ofGitLab == "" || !versioning.Older(ofChart, version) {
		return fmt.Errorf("found chart %q and GitLab %q", ofChart, ofGitLab)
	}
	return nil
}
