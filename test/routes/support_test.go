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

var supportFolder = flag.String("support", "", "a folder with archives of GitLab's chart to check, not the stand-ins")

// errNoFeature is the result for a subject that a chart is too old for.
var errNoFeature = errors.New("not in this chart")

// scripts/check_support.sh runs this test with -support, to print whether the operator works with a new chart.
func TestTheChartsAreSupported(t *testing.T) {
	var folder fs.FS = build.Archives(t, charts.GitLab().Marked(), "10.3.0", "10.4.1", "10.5.0", "10.6.0")
	out := t.Output()
	if *supportFolder != "" {
		folder, out = os.DirFS(*supportFolder), os.Stdout
	}

	if failed := reportSupport(t, folder, out); failed > 0 {
		t.Errorf("%d rows failed", failed)
	}
}

func TestAnArchiveThatIsNoChartIsNotSupported(t *testing.T) {
	tests := []struct {
		name   string
		folder fstest.MapFS
	}{
		{
			name: "an empty folder",
		},
		{
			name:   "a text file with the name of an archive",
			folder: fstest.MapFS{"gitlab-10.9.0.tgz": {Data: []byte("text")}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var out strings.Builder
			failed := reportSupport(t, tt.folder, &out)

			if failed != 1 {
				t.Errorf("failed rows = %d, want 1", failed)
			}
			if !strings.Contains(out.String(), "FAILED") {
				t.Errorf("report = %q, want it to contain FAILED", &out)
			}
		})
	}
}

// reportSupport prints one row for each chart and subject, and returns how many failed.
func reportSupport(t *testing.T, folder fs.FS, out io.Writer) (failed int) {
	t.Helper()

	report := &supportReport{out: out}
	catalogue, problems := chart.OpenCatalogue(folder, chart.DefaultLimits())
	versions, _ := catalogue.Versions("gitlab")
	if len(problems) > 0 {
		report.addRow("", "the archives open", fmt.Errorf("%v", problems))
	} else if len(versions) == 0 {
		report.addRow("", "the archives open", errors.New("the folder has no archive of the chart gitlab"))
	}

	for _, version := range versions {
		reviewer := newReviewer(t, catalogue)
		report.addRow(version, "the example is quiet", checkExample(t, reviewer, version))

		installed := reviewCreate(t, reviewer, gitLabCore(t, version, allDataComponents...))
		if installed.Plan.Rendered == nil {
			report.addRow(version, "every component renders", fmt.Errorf("%v", installed.Verdict.Errors()))
			continue
		}

		report.addRow(version, "every component is understood", findingsAsError(dataFindings(installed)))
		release := installed.Plan.Check()
		report.addRow(version, "reads the values that the operator derives", checkDerivedValues(t, release))
		for _, edit := range harmfulEdits {
			report.addRow(version, "guards "+edit.guard, checkGuard(t, reviewer, installed.Plan.Chart, edit))
		}

		_, err := upgrade.Preflight{}.Job(installed.Plan.Rendered.WithHooks())
		report.addRow(version, "the preflight can be built", err)
		report.addRow(version, "the backup can be built", checkBackup(installed.Plan.Rendered.Objects))
		report.addRow(version, "the generated Secrets are accepted", checkGeneratedSecrets(version, installed))
		report.addRow(version, "the required stop is read", checkRequiredStop(version, installed.Plan.Chart))
	}
	return report.failed
}

// supportReport prints a table of checks, and counts those that failed.
type supportReport struct {
	out    io.Writer
	failed int
}

// addRow prints the result of one check of a chart.
func (s *supportReport) addRow(version, subject string, err error) {
	result := "ok"
	if errors.Is(err, errNoFeature) {
		result = err.Error()
	} else if err != nil {
		result = "FAILED: " + strings.Join(strings.Fields(err.Error()), " ")
		s.failed++
	}
	_, _ = fmt.Fprintf(s.out, "%-8s %-44s %s\n", version, subject, result)
}

// findingsAsError joins findings into one error, which is nil if there are none.
func findingsAsError(faults []finding.Fault) error {
	var all []error
	for _, fault := range faults {
		if fault.Code != finding.ObjectSkipped { // The operator applies no chart's RBAC.
			all = append(all, fmt.Errorf("%s: %s [%s]", fault.Field, fault.Text(), fault.Code))
		}
	}
	return errors.Join(all...)
}

// checkExample returns an error if the manual's example gets a finding.
func checkExample(t *testing.T, reviewer *admit.Reviewer, version string) error {
	t.Helper()

	example := testfile.Object(t, testfile.Text(t, "../../examples/gitlab.yaml"))
	example.SetNamespace("prod")
	setStaticVersion(t, example, version)
	return findingsAsError(reviewCreate(t, reviewer, example).Verdict.Faults)
}

// checkGuard returns an error unless a harmful edit gets DataDetached.
func checkGuard(t *testing.T, reviewer *admit.Reviewer, gitLabChart *chart.Chart, edit harmfulEdit) error {
	t.Helper()

	if !edit.appliesTo(gitLabChart) {
		return errNoFeature
	}

	faults := reviewEdit(t, reviewer, gitLabChart.Ref.Version, edit.before, edit.after)
	if len(withCode(faults, finding.DataDetached)) == 0 {
		return fmt.Errorf("no DataDetached for {%s}, but %q", edit.after, summarize(faults))
	}
	return nil
}

// checkBackup returns an error unless the toolbox yields a backup Job with the same S3 settings.
func checkBackup(objects []*unstructured.Unstructured) error {
	toolbox := slices.IndexFunc(objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "Deployment" && obj.GetLabels()["app"] == "toolbox"
	})
	if toolbox < 0 {
		return errors.New("no Deployment has the label app=toolbox")
	}

	job, err := upgrade.Backup{}.Job(objects[toolbox])
	if err != nil {
		return err
	}

	const settings = "/etc/gitlab/.s3cfg"
	mentionsInJob := strings.Count(fmt.Sprint(job.Object), settings)
	mentionsInToolbox := strings.Count(fmt.Sprint(objects[toolbox].Object), settings)
	if mentionsInJob < mentionsInToolbox {
		return errors.New("the Job does not set up " + settings + " as the toolbox does")
	}
	return nil
}

// checkGeneratedSecrets returns an error if the GitLabSecrets is missing or invalid, or a mounted Secret is missing.
func checkGeneratedSecrets(version string, installed admit.Review) error {
	declared := slices.ContainsFunc(installed.Plan.Rendered.Objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "GitLabSecrets"
	})
	if !declared && !versioning.Older(version, "10.5.0") {
		return errors.New("the chart renders no GitLabSecrets")
	}

	missing := withCode(installed.Verdict.Warnings(), finding.NotProvided, finding.ReferenceMissing)

	// The instance gives its backup no login for the databases of OpenBao and the registry.
	refusals := slices.DeleteFunc(installed.Verdict.Errors(), func(fault finding.Fault) bool {
		return fault.Code == finding.BackupIncomplete
	})
	return findingsAsError(append(refusals, missing...))
}

// checkRequiredStop returns an error unless the chart names an older version that an upgrade must pass through.
func checkRequiredStop(version string, gitLabChart *chart.Chart) error {
	ofChart, ofGitLab := gitlabchart.RequiredStop(gitLabChart)
	if ofGitLab == "" || !versioning.Older(ofChart, version) {
		return fmt.Errorf("found chart %q and GitLab %q", ofChart, ofGitLab)
	}
	return nil
}
