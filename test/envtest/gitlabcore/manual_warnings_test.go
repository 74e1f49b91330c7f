package gitlabcore_test

import (
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	jsonpatch "github.com/evanphx/json-patch/v5"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

var (
	// shownWarning captures the kind and the code of a warning that the CLI prints in an entry of the manual.
	shownWarning = regexp.MustCompile(`(?m)^warning: (\w+) \S+ \[(\w+)\]$`)
	// shownWebhookWarning captures the code of a warning that kubectl prints in an entry.
	shownWebhookWarning = regexp.MustCompile(`(?m)^Warning: .* \[(\w+)\]$`)
	// examplePatch captures the merge patch with which an entry changes examples/gitlab.yaml.
	examplePatch = regexp.MustCompile("(?s)```yaml\n# examples/gitlab.yaml, with:\n(.*?)```")
)

// warningsShownElsewhere says why a warning of the manual is not looked for in the ConfigWarning of a GitLabCore.
func warningsShownElsewhere() map[string]string {
	const harborEdit = "it is about an edit of a Harbor resource, and the controller does not know the previous spec"

	return map[string]string{
		"ObjectSkipped":       "most instances have it, so it is the event ObjectsSkipped",
		"MinorUnmaintained":   "the condition PatchesStopped reports it",
		"NewerPatch":          "status.newerPatch reports it",
		"ChangePostponed":     "it is about an edit, and status.upgrade shows what the edit waits for",
		"MajorUpgrade":        "it is about an edit",
		"NeighbourUnfit":      "an Orbit or Siphon has it in Ready, with a reason such as GitLabMismatch",
		"VersionUnresolved":   "Ready reports it, with this reason",
		"VersionUnavailable":  "Upgradeable reports it, with the reason ChartUnavailable",
		"HarborFieldIgnored":  "the Harbor suite finds it in SpecWarning",
		"ConnectionRefused":   "a Harbor resource has it in Ready, with this reason",
		"TokenRevoked":        harborEdit,
		"TokenSecretRenamed":  harborEdit,
		"PolicyStopped":       harborEdit,
		"ProjectMadePublic":   harborEdit,
		"ImmutabilityRemoved": harborEdit,
		"UntaggedDeleted":     harborEdit,
		"RetentionKeepsLess":  harborEdit,
	}
}

var _ = Describe("The manual's warning", func() {
	for code, entry := range entriesWithOurWarnings() {
		if warningsShownElsewhere()[code] != "" {
			continue
		}

		It(code+" is found on the stored resource", Label("slow"), func(ctx context.Context) {
			gitlab := createFromEntry(ctx, code, entry)

			// The apply fails for KindNotServed, and the warning has to be stored even then.
			_, _ = gitlab.reconciler.Reconcile(ctx, request(gitlab.namespace))

			conditions := gitlab.read(ctx).Status.Conditions
			warning := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionConfigWarning)
			Expect(warning).To(HaveField("Message", ContainSubstring("["+code+"]")), "conditions: %+v", conditions)
		})
	}

	It("is listed as shown elsewhere only if the manual has it", func() {
		entries := entriesWithOurWarnings()
		for code := range warningsShownElsewhere() {
			Expect(entries).To(HaveKey(code))
		}
	})
})

// entryReleases loads the charts that the entries name, once for all specs.
var entryReleases = sync.OnceValue(func() *engines.Releases {
	var archives fs.FS = build.Archives(GinkgoTB(), charts.GitLab(), "9.11.4", "10.0.2", "10.3.0")
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		archives = os.DirFS(folder)
	}
	return engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), archives))
})

// createFromEntry stores the GitLabCore of an entry.
func createFromEntry(ctx context.Context, code, entry string) *instance {
	GinkgoHelper()
	if strings.Contains(entry, "<!-- needs the published chart") && os.Getenv("PUBLISHED_CHARTS") == "" {
		Skip("PUBLISHED_CHARTS is not set")
	}

	// The suite's API server serves the Gateway API, which that entry does without.
	if code == "KindNotServed" {
		return create(ctx, unserved)
	}

	patch := examplePatch.FindStringSubmatch(entry)
	Expect(patch).NotTo(BeNil(), "test this entry here, or list it in warningsShownElsewhere")
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore { return patchedExample(namespace, patch[1]) })
	gitlab.reconciler.Reviewer = entryReleases().Reviewer(gitlab.client)

	if code == "InstanceConflict" {
		other := patchedExample(gitlab.namespace, "{}")
		other.Name = "staging"
		mustCreate(ctx, other)
	}

	return gitlab
}

// entriesWithOurWarnings returns the entries of the finding codes that show a warning about one of our kinds.
func entriesWithOurWarnings() map[string]string {
	pages, err := filepath.Glob("../../../docs/reference/codes/*.md")
	Expect(err).NotTo(HaveOccurred())

	entries := map[string]string{}
	for _, page := range pages {
		for _, entry := range strings.Split(testfile.Text(GinkgoTB(), page), "\n### ")[1:] {
			if match := shownWarning.FindStringSubmatch(entry); match != nil && isOurKind(match[1]) {
				entries[match[2]] = entry
			}
			if match := shownWebhookWarning.FindStringSubmatch(entry); match != nil {
				entries[match[1]] = entry
			}
		}
	}
	return entries
}

// isOurKind reports whether the project has a CRD for a kind.
func isOurKind(kind string) bool {
	files, err := filepath.Glob("../../../config/crd/*/*_*.yaml")
	Expect(err).NotTo(HaveOccurred())

	for _, file := range files {
		if strings.Contains(testfile.Text(GinkgoTB(), file), "\n    kind: "+kind+"\n") {
			return true
		}
	}
	return false
}

// patchedExample returns the GitLabCore of examples/gitlab.yaml after a merge patch.
func patchedExample(namespace, patch string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	example := testfile.Text(GinkgoTB(), "../../../examples/gitlab.yaml")
	merged, err := jsonpatch.MergePatch(toJSON(example), toJSON(patch))
	Expect(err).NotTo(HaveOccurred())

	core := &v2alpha1.GitLabCore{}
	Expect(json.Unmarshal(merged, core)).To(Succeed())
	core.Namespace, core.Name = namespace, "instance"
	return core
}
