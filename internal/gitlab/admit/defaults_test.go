package admit_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	policyv1alpha1 "github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// optionalParts are parts of a spec that a seed adds or leaves out, by kind. Some are mistakes.
var optionalParts = map[string][]string{
	v2alpha1.KindGitLabCore: {
		`edition: ce`,
		`upgrade: {window: {schedule: "0 2 * * SAT", duration: 4h}}`,
		`networking: {gatewayClass: {name: envoy, certManager: {issuerRef: {name: acme}}}}`,
		`networking: {envoyGatewayController: {controllerName: example.com/envoy, certManager: {issuerRef: {name: acme}}}}`,
		`chart: {valuesFrom: [{kind: ConfigMap, name: more}]}`,
		`chart: {values: {gitlab: {webservice: {resources: {limits: {memory: 4GB}}}}}}`,
	},
	v2alpha1.KindSiphon: {
		`queue: {url: "nats://nats:4222", tls: {secretName: nats}}`,
		`tables: {pullSecretRef: {name: pull}}`,
		`onSecretChange: Restart`,
		`chart: {values: {siphonConnectionConfigMap: {data: {connection: {clickhouse: null}}}}}`,
	},
	v2alpha1.KindOrbit: {
		`chart: {values: {dashboards: {enabled: true}}}`,
		`chart: {values: {clickhouse: {graph: {ssl: true}}}}`,
	},
}

func seededResource(t *testing.T, seed uint64) *unstructured.Unstructured {
	t.Helper()
	typed := []plan.Object{build.GitLabCore(), build.Siphon(), build.GitLabCore(), build.Siphon(), build.Orbit()}[seed%5]
	resource := manifestOf(t, typed)

	random := rand.New(rand.NewPCG(seed, 0))
	for _, part := range optionalParts[resource.GetKind()] {
		if random.IntN(3) == 0 {
			decoded := testfile.Object(t, "apiVersion: v1\nkind: Part\nspec: {"+part+"}")
			maps.Copy(resource.Object["spec"].(map[string]any), decoded.Object["spec"].(map[string]any))
		}
	}
	return resource
}

func manifestOf(t *testing.T, typed plan.Object) *unstructured.Unstructured {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		t.Fatal(err)
	}
	delete(content, "status")

	resource := &unstructured.Unstructured{Object: content}
	resource.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(typed)))
	return resource
}

// appliedFrom returns a copy of the resource in which a client owns the fields of the manifest, as after an apply.
func appliedFrom(t *testing.T, manifest, resource *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	owned, err := fieldpath.SetFromValue(value.NewValueInterface(map[string]any{"spec": manifest.Object["spec"]})).ToJSON()
	if err != nil {
		t.Fatal(err)
	}

	applied := resource.DeepCopy()
	applied.SetManagedFields([]metav1.ManagedFieldsEntry{{
		Manager: "kubectl", Operation: metav1.ManagedFieldsOperationApply, FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(string(owned)),
	}})
	return applied
}

func withValue(t *testing.T, resource *unstructured.Unstructured, path values.Path, v any) *unstructured.Unstructured {
	t.Helper()
	edited := resource.DeepCopy()
	if err := unstructured.SetNestedField(edited.Object, v, slices.Concat([]string{"spec", "chart", "values"}, path)...); err != nil {
		t.Fatal(err)
	}
	return edited
}

func reviewerOfAllKinds(t *testing.T, rules policy.Set) *admit.Reviewer {
	t.Helper()
	folder := build.Archives(t, charts.GitLab(), "10.4.1")
	maps.Copy(folder, build.Archives(t, charts.Siphon(), "1.18.0"))
	maps.Copy(folder, build.Archives(t, charts.Orbit(), "4.1.0"))
	return build.Reviewer(t, build.Facts{Offline: true, Charts: build.Catalogue(t, folder), Rules: rules}, render.Render)
}

// result is all that a user sees of a review.
type result struct {
	Findings []string
	Values   map[string]any
	Objects  []*unstructured.Unstructured
}

func resultOf(t *testing.T, r *admit.Reviewer, req admit.Request) (result, admit.Review) {
	t.Helper()
	review, err := r.Review(t.Context(), req)
	if err != nil {
		t.Fatal(err)
	}

	got := result{Values: review.Plan.Effective.Values()}
	for _, fault := range review.Verdict.Faults {
		got.Findings = append(got.Findings, fault.Severity.String()+" "+fault.Line())
	}
	if review.Plan.Rendered != nil {
		// The toolbox of the stand-in chart has a random token.
		isToolbox := func(u *unstructured.Unstructured) bool { return u.GetLabels()["app"] == "toolbox" }
		got.Objects = slices.DeleteFunc(slices.Clone(review.Plan.Rendered.Objects), isToolbox)
	}
	return got, review
}

func TestDefaultsChangeNeitherVerdictNorRender(t *testing.T) {
	r := reviewerOfAllKinds(t, policy.Set{})
	var rendered, refused int

	for seed := range uint64(15) {
		manifest := seededResource(t, seed)
		want, review := resultOf(t, r, admit.Request{New: manifest})
		if review.Verdict.Refused() {
			refused++
		} else if len(want.Objects) > 0 {
			rendered++
		}

		exported := r.WithDefaults(manifest)
		for name, resource := range map[string]*unstructured.Unstructured{"stored": appliedFrom(t, manifest, exported), "exported": exported} {
			got, _ := resultOf(t, r, admit.Request{New: resource})
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("seed %d, %s (-without defaults +with them):\n%s", seed, name, diff)
			}
		}
	}

	if rendered < 5 || refused == 0 {
		t.Errorf("the seeds gave %d renders and %d refusals, which is too few to compare", rendered, refused)
	}
}

// Each chart value that a default sets is overridden in turn, both in a new resource and in an update.
func TestOverridingADefault(t *testing.T) {
	r := reviewerOfAllKinds(t, policy.Set{})
	withTLS := func(s *v2alpha1.Siphon) { s.Spec.Queue.TLS = &v2alpha1.QueueTLS{SecretName: "nats"} }
	overridden := 0

	for _, typed := range []plan.Object{build.GitLabCore(), build.Siphon(withTLS), build.Orbit()} {
		manifest := manifestOf(t, typed)
		exported := r.WithDefaults(manifest)
		_, review := resultOf(t, r, admit.Request{New: exported, NoRender: true})

		for _, leaf := range review.Plan.Effective.Leaves() {
			field := leaf.Origin.Field
			keys := strings.Split(field, ".")
			if values.At(exported.Object, keys...) == nil || values.At(manifest.Object, keys...) != nil {
				continue
			}
			overridden++

			var other any = "ce"
			if _, isText := leaf.Value.(string); !isText {
				other = int64(7)
			}
			edited := withValue(t, manifest, leaf.Path, other)
			if values.At(r.WithDefaults(edited).Object, keys...) != nil {
				t.Errorf("%s is stored beside the value %s", field, leaf.Path)
			}

			old := appliedFrom(t, manifest, exported)
			updated := withValue(t, exported, leaf.Path, other)
			want, _ := resultOf(t, r, admit.Request{New: edited, Old: manifest, NoRender: true})
			got, _ := resultOf(t, r, admit.Request{New: appliedFrom(t, edited, updated), Old: old, NoRender: true})
			isStale := func(line string) bool { return strings.Contains(line, "set "+field+" instead of this value") }
			if !slices.ContainsFunc(got.Findings, isStale) {
				t.Errorf("findings = %q, want a warning that %s shows its default", got.Findings, field)
			}

			got.Findings = slices.DeleteFunc(got.Findings, isStale)
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("an update that overrides %s (-without defaults +with them):\n%s", field, diff)
			}

			written, _ := resultOf(t, r, admit.Request{New: appliedFrom(t, updated, updated), NoRender: true})
			if !strings.Contains(strings.Join(written.Findings, "\n"), "replaces what "+field+" sets") {
				t.Errorf("no warning although the user wrote %s: %q", field, written.Findings)
			}
		}
	}

	if overridden != 11 {
		t.Errorf("%d defaults set a chart value, want 11", overridden)
	}
}

func TestAPolicySeesNoStoredDefault(t *testing.T) {
	house := policyv1alpha1.ReleasePolicy{ObjectMeta: metav1.ObjectMeta{Name: "house"}}
	every := []string{"*"}
	house.Spec.MatchConstraints.ResourceRules = []policyv1alpha1.ResourceRule{{APIGroups: every, APIVersions: every, Resources: every}}
	house.Spec.ValidationActions = []policyv1alpha1.ValidationAction{policyv1alpha1.Deny}
	house.Spec.Validations = []policyv1alpha1.Validation{{Expression: "has(object.spec.edition)", Message: "choose an edition"}}
	compiled, err := policy.NewCache().Compile([]policyv1alpha1.ReleasePolicy{house})
	if err != nil {
		t.Fatal(err)
	}

	r := reviewerOfAllKinds(t, policy.Set{Policies: compiled})
	manifest := manifestOf(t, build.GitLabCore())
	exported := r.WithDefaults(manifest)

	for name, c := range map[string]struct {
		resource *unstructured.Unstructured
		refused  bool
	}{
		"without an edition":      {manifest, true},
		"with the stored default": {appliedFrom(t, manifest, exported), true},
		"with ee applied":         {appliedFrom(t, exported, exported), false},
		"with ee in a file":       {exported, false},
	} {
		got, review := resultOf(t, r, admit.Request{New: c.resource, NoRender: true})
		if review.Verdict.Refused() != c.refused {
			t.Errorf("%s: want refused = %t, got %q", name, c.refused, got.Findings)
		}
	}
}
