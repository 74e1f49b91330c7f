package admit_test

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var recordDigests = flag.Bool("record-digests", false, "write the digests; only in a checkout of their release")

// toleratedInput is a GitLabCore with findings that a running instance can have on record.
type toleratedInput struct {
	Name string `json:"name"`
	// Spec and Values are merged into a valid resource.
	Spec   map[string]any `json:"spec"`
	Values map[string]any `json:"values"`
	// Secret is the text of values that the resource reads from a Secret.
	Secret string `json:"secret"`
	// Skipped asks for status.skippedObjectsDigest, and for no error.
	Skipped bool `json:"skipped"`
}

// The reconciler stores a digest of each error that it tolerates in a running instance. The golden file has the digests
// that release 1600aa5e stores for the cases of tolerated.yaml. A digest that differs would block the next change of
// every instance that has it on record, so correct the key of the finding, and not the golden file.
func TestStoredDigestsAreThoseOfTheRelease(t *testing.T) {
	var inputs []toleratedInput
	if err := yaml.UnmarshalStrict([]byte(testfile.Text(t, "testdata/tolerated.yaml")), &inputs); err != nil {
		t.Fatal(err)
	}

	objects := map[string]plan.Content{}
	reviewer := reconcilersReviewer(t, objects)

	var got strings.Builder
	for _, input := range inputs {
		objects["Secret more"] = plan.Content{
			Presence:    plan.Present,
			Annotations: map[string]string{"operator.gitlab.com/config-source": "true"},
			Data:        map[string]string{"values.yaml": input.Secret},
		}

		// For -record-digests, this file is copied into the release, which does not have helpers_test.go.
		review, err := reviewer.Review(t.Context(), input.request(t))
		if err != nil {
			t.Fatalf("%s: Review() error = %v", input.Name, err)
		}
		if review.Plan.Rendered == nil {
			t.Errorf("%s is not rendered, so nothing would be stored; errors: %v", input.Name, review.Verdict.Errors())
			continue
		}

		lines := storedDigests(t, review, input.Skipped)
		if len(lines) == 0 {
			t.Errorf("%s stores no digest, want at least one", input.Name)
		}
		fmt.Fprintf(&got, "# %s\n%s\n", input.Name, strings.Join(lines, "\n"))
	}

	testfile.Golden(t, *recordDigests, "testdata/1600aa5e-digests.txt", got.String())
}

// reconcilersReviewer checks as the reconciler does on Kubernetes 1.30, where the CRD of Widget is installed.
func reconcilersReviewer(t *testing.T, objects map[string]plan.Content) *admit.Reviewer {
	t.Helper()
	facts := build.Facts{
		Charts:  build.Catalogue(t, chartWithoutSchemas(t)),
		Objects: objects,
		Reader:  new(plan.ResourceReaders),
	}
	reviewer := build.Reviewer(t, onKubernetes{facts, "v1.30.0"}, render.NewInProcess().Render)

	widget := definition.ReadCRD(testfile.Object(t, testfile.Text(t, "testdata/widget-crd.yaml")))
	lookUp := func(gvk schema.GroupVersionKind) []*definition.CRD {
		if gvk.GroupKind() != widget.Kind {
			return nil
		}
		return []*definition.CRD{widget}
	}
	reviewer.Tools.CRDs = func(context.Context, func()) func(schema.GroupVersionKind) []*definition.CRD {
		return lookUp
	}

	return reviewer
}

// request returns the request to create the GitLabCore.
func (in toleratedInput) request(t *testing.T) admit.Request {
	t.Helper()
	chart := map[string]any{}
	if in.Values != nil {
		chart["values"] = in.Values
	}
	if in.Secret != "" {
		chart["valuesFrom"] = []any{map[string]any{"kind": "Secret", "name": "more"}}
	}

	core := object(t, "  version: {type: Static, version: 10.3.0}\n  hostname: gitlab.example.com\n"+storage, "")
	spec := values.MergePatch(map[string]any{"chart": chart}, in.Spec)
	core.Object = values.MergePatch(core.Object, map[string]any{"spec": spec})

	return admit.Request{New: core}
}

// storedDigests returns a line for each digest that the reconciler would store, with the finding that it stands for.
func storedDigests(t *testing.T, review admit.Review, withSkipped bool) []string {
	t.Helper()
	var lines []string
	labels := map[string]string{}

	for _, fault := range review.Verdict.Faults {
		if withSkipped && fault.Code == finding.ObjectSkipped {
			lines = append(lines, "skippedObjectsDigest "+plan.SkippedDigest(fault))
		}
		if fault.Severity == finding.Error && fault.Value == "" {
			t.Errorf("%s at %s has no Value, so its wording would be stored", fault.Code, fault.Field)
		}

		identity := finding.Identities([]finding.Fault{fault})[0]
		labels[identity] = fmt.Sprintf("%s %s", fault.Code, fault.Field)
		if fault.Code == finding.ObjectInvalid {
			labels[identity] = fmt.Sprintf("%s %s %s", fault.Code, fault.Object.Kind, fault.Object.Field)
		}
	}

	for _, identity := range review.Checked().Errors {
		lines = append(lines, labels[identity]+" "+identity)
	}
	slices.Sort(lines)

	return lines
}

// chartWithoutSchemas returns a stand-in that takes any setting. An error of a schema would stop the render.
func chartWithoutSchemas(t *testing.T) fstest.MapFS {
	t.Helper()
	folder := fstest.MapFS{}

	files, err := charts.GitLab().Files("10.3.0")
	if err != nil {
		t.Fatal(err)
	}

	for name, data := range files {
		if !strings.HasSuffix(name, "values.schema.json") {
			folder["gitlab/"+name] = &fstest.MapFile{Data: data}
		}
	}

	return folder
}
