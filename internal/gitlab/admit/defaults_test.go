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
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	policyv1alpha1 "github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// The webhook writes defaults into a new resource. These tests use three forms of one resource:
//   - the manifest, as the user wrote it;
//   - the stored one, with defaults that its managedFields show not to be the user's;
//   - the exported one, with defaults and without managedFields.

// optionalParts are parts of a spec that a seed adds or leaves out, by kind. Some are mistakes.
var optionalParts = map[string][]string{
	v2alpha1.KindGitLabCore: {
		`edition: ce`,
		`upgrade: {window: {schedule: "0 2 * * SAT", duration: 4h}}`,
		`networking: {gatewayClass: {name: envoy, certManager: {issuerRef: {name: acme}}}}`,
		`networking: {envoyGatewayController: {
			controllerName: example.com/envoy, certManager: {issuerRef: {name: acme}}}}`,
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

func TestDefaultsChangeNeitherVerdictNorRender(t *testing.T) {
	reviewer := reviewerOfAllKinds(t, policy.Set{})
	var rendered, refused int

	for seed := range uint64(15) {
		manifest := seededResource(t, seed)
		review := mustReview(t, reviewer, admit.Request{New: manifest})
		want := visibleResultOf(review)
		if review.Verdict.Refused() {
			refused++
		} else if len(want.Objects) > 0 {
			rendered++
		}

		exported := reviewer.WithDefaults(manifest)
		stored := appliedFrom(t, manifest, exported)
		for form, resource := range map[string]*unstructured.Unstructured{"stored": stored, "exported": exported} {
			got := visibleResultOf(mustReview(t, reviewer, admit.Request{New: resource}))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("seed %d, %s (-without defaults +with them):\n%s", seed, form, diff)
			}
		}
	}

	if rendered < 5 || refused == 0 {
		t.Errorf("the seeds gave %d renders and %d refusals, want at least 5 and 1", rendered, refused)
	}
}

func TestChartValueCanOverrideEachDefault(t *testing.T) {
	const wantDefaults = 11
	reviewer := reviewerOfAllKinds(t, policy.Set{})
	withTLS := func(s *v2alpha1.Siphon) { s.Spec.Queue.TLS = &v2alpha1.QueueTLS{SecretName: "nats"} }
	defaults := 0

	for _, typed := range []plan.Object{build.GitLabCore(), build.Siphon(withTLS), build.Orbit()} {
		manifest := manifestOf(t, typed)
		exported := reviewer.WithDefaults(manifest)
		review := mustReview(t, reviewer, admit.Request{New: exported, NoRender: true})

		for _, leaf := range review.Plan.Effective.Leaves() {
			field := leaf.Origin.Field
			if isDefault := hasField(exported, field) && !hasField(manifest, field); !isDefault {
				continue
			}
			defaults++

			t.Run(manifest.GetKind()+" "+field, func(t *testing.T) {
				checkOverride(t, reviewer, manifest, leaf)
			})
		}
	}

	if defaults != wantDefaults {
		t.Errorf("%d defaults set a chart value, want %d", defaults, wantDefaults)
	}
}

func TestPolicyThatRequiresAnEditionDoesNotSeeTheStoredDefault(t *testing.T) {
	reviewer := reviewerOfAllKinds(t, policyRequiringAnEdition(t))
	manifest := manifestOf(t, build.GitLabCore())
	exported := reviewer.WithDefaults(manifest)

	tests := []struct {
		name        string
		resource    *unstructured.Unstructured
		wantRefused bool
	}{
		{name: "no edition", resource: manifest, wantRefused: true},
		{name: "the stored default", resource: appliedFrom(t, manifest, exported), wantRefused: true},
		{name: "ee applied by the user", resource: appliedFrom(t, exported, exported)},
		{name: "ee in a file", resource: exported},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			verdict := mustReview(t, reviewer, admit.Request{New: tt.resource, NoRender: true}).Verdict

			if got := verdict.Refused(); got != tt.wantRefused {
				t.Errorf("refused = %t, want %t; findings: %v", got, tt.wantRefused, verdict.Faults)
			}
		})
	}
}

// checkOverride overrides a chart value that a default sets, in a new resource and in an update.
func checkOverride(t *testing.T, reviewer *admit.Reviewer, manifest *unstructured.Unstructured, leaf values.Leaf) {
	t.Helper()

	review := func(old, next *unstructured.Unstructured) visibleResult {
		return visibleResultOf(mustReview(t, reviewer, admit.Request{Old: old, New: next, NoRender: true}))
	}
	field := leaf.Origin.Field
	var override any = "ce"
	if _, isText := leaf.Value.(string); !isText {
		override = int64(7)
	}

	// A new resource with the override does not get the default.
	edited := withValue(t, manifest, leaf.Path, override)
	if hasField(reviewer.WithDefaults(edited), field) {
		t.Errorf("%s is stored beside the value %s, want no default", field, leaf.Path)
	}

	// In an update, the stored default adds a warning and changes nothing else.
	exported := reviewer.WithDefaults(manifest)
	updated := withValue(t, exported, leaf.Path, override)
	got := review(appliedFrom(t, manifest, exported), appliedFrom(t, edited, updated))
	isStaleDefault := func(line string) bool { return strings.Contains(line, "set "+field+" instead of this value") }
	if !slices.ContainsFunc(got.Findings, isStaleDefault) {
		t.Errorf("findings = %q, want a warning that %s shows its default", got.Findings, field)
	}
	got.Findings = slices.DeleteFunc(got.Findings, isStaleDefault)
	if diff := cmp.Diff(review(manifest, edited), got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("update (-without defaults +with them):\n%s", diff)
	}

	// A user who writes both the field and the override is warned of the conflict.
	findings := strings.Join(review(nil, appliedFrom(t, updated, updated)).Findings, "\n")
	if want := "replaces what " + field + " sets"; !strings.Contains(findings, want) {
		t.Errorf("findings with both written = %q, want them to contain %q", findings, want)
	}
}

// hasField reports whether a field such as "spec.edition" is set.
func hasField(resource *unstructured.Unstructured, field string) bool {
	return values.At(resource.Object, strings.Split(field, ".")...) != nil
}

// seededResource returns the manifest of a resource with a random choice of optionalParts.
func seededResource(t *testing.T, seed uint64) *unstructured.Unstructured {
	t.Helper()
	choices := []plan.Object{build.GitLabCore(), build.Siphon(), build.GitLabCore(), build.Siphon(), build.Orbit()}
	resource := manifestOf(t, choices[seed%5])

	random := rand.New(rand.NewPCG(seed, 0))
	for _, part := range optionalParts[resource.GetKind()] {
		if random.IntN(3) == 0 {
			decoded := testfile.Object(t, "apiVersion: v1\nkind: Part\nspec: {"+part+"}")
			maps.Copy(resource.Object["spec"].(map[string]any), decoded.Object["spec"].(map[string]any))
		}
	}
	return resource
}

// manifestOf returns the resource without its status.
func manifestOf(t *testing.T, typed plan.Object) *unstructured.Unstructured {
	t.Helper()

	manifest := toUnstructured(t, typed)
	delete(manifest.Object, "status")

	return manifest
}

// appliedFrom returns a copy of the resource in which a client owns the fields of the manifest, as after an apply.
func appliedFrom(t *testing.T, manifest, resource *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	spec := value.NewValueInterface(map[string]any{"spec": manifest.Object["spec"]})
	owned, err := fieldpath.SetFromValue(spec).ToJSON()
	if err != nil {
		t.Fatal(err)
	}

	applied := resource.DeepCopy()
	applied.SetManagedFields([]metav1.ManagedFieldsEntry{
		{
			Manager:    "kubectl",
			Operation:  metav1.ManagedFieldsOperationApply,
			FieldsType: "FieldsV1",
			FieldsV1:   metav1.NewFieldsV1(string(owned)),
		},
	})
	return applied
}

// reviewerOfAllKinds returns an offline reviewer with the charts of GitLab, Siphon and Orbit.
func reviewerOfAllKinds(t *testing.T, rules policy.Set) *admit.Reviewer {
	t.Helper()
	folder := build.Archives(t, charts.GitLab(), "10.4.1")
	maps.Copy(folder, build.Archives(t, charts.Siphon(), "1.18.0"))
	maps.Copy(folder, build.Archives(t, charts.Orbit(), "4.1.0"))
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, folder), Rules: rules}

	return build.Reviewer(t, facts, render.Render)
}

// policyRequiringAnEdition returns a policy that denies every resource without spec.edition.
func policyRequiringAnEdition(t *testing.T) policy.Set {
	t.Helper()

	all := []string{"*"}
	house := policyv1alpha1.ReleasePolicy{Name: "house"}
	house.Spec.MatchConstraints.ResourceRules = []policyv1alpha1.ResourceRule{
		{APIGroups: all, APIVersions: all, Resources: all},
	}
	house.Spec.ValidationActions = []policyv1alpha1.ValidationAction{policyv1alpha1.Deny}
	house.Spec.Validations = []policyv1alpha1.Validation{
		{Expression: "has(object.spec.edition)", Message: "choose an edition"},
	}

	compiled, err := policy.NewCache().Compile([]policyv1alpha1.ReleasePolicy{house})
	if err != nil {
		t.Fatalf("Compile() error = %v", err)
	}

	return policy.Set{Policies: compiled}
}

// visibleResult is all that a user sees of a review.
type visibleResult struct {
	Findings []string
	Values   map[string]any
	Objects  []*unstructured.Unstructured
}

func visibleResultOf(review admit.Review) visibleResult {
	result := visibleResult{Values: review.Plan.Effective.Values()}
	for _, fault := range review.Verdict.Faults {
		result.Findings = append(result.Findings, fault.Severity.String()+" "+fault.Line())
	}
	if review.Plan.Rendered != nil {
		// The toolbox of the stand-in chart has a random token.
		isToolbox := func(u *unstructured.Unstructured) bool { return u.GetLabels()["app"] == "toolbox" }
		result.Objects = slices.DeleteFunc(slices.Clone(review.Plan.Rendered.Objects), isToolbox)
	}

	return result
}
