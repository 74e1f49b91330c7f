package workspace

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// What a file of tests is called. It is no resource: its group is that of policies below "test", so that no other command takes it for one.
const (
	groupPolicyTest = "test." + repo.GroupPolicy
	kindPolicyTest  = "PolicyTest"
)

// policyTest is a file of tests.
type policyTest struct {
	APIVersion string         `json:"apiVersion"`
	Kind       string         `json:"kind"`
	Metadata   map[string]any `json:"metadata"`
	// Policies are the files of the policies, beside this one.
	Policies []string `json:"policies"`
	// NamespaceLabels are the labels of the resource's namespace.
	NamespaceLabels map[string]any `json:"namespaceLabels"`
	// Resource is the one that each case changes.
	Resource map[string]any `json:"resource"`
	Cases    []policyCase   `json:"cases"`
}

// policyCase is an example with what the policies say of it.
type policyCase struct {
	Name string `json:"name"`
	// Change is merged into the resource as "kubectl patch --type merge" does.
	Change map[string]any `json:"change"`
	// Violations are the rules it breaks, all of them; none for a resource that passes.
	Violations []expectedViolation `json:"violations"`
}

// expectedViolation is a broken rule. What is left out is not compared.
type expectedViolation struct {
	Field string `json:"field"`
	// Message is a part of the message.
	Message string                    `json:"message"`
	Action  v1alpha1.ValidationAction `json:"action"`
}

// TestPolicies runs the tests of the given paths, and calls done for each case. One without problems has passed.
func (w *Workspace) TestPolicies(
	ctx context.Context,
	paths []string,
	done func(file, name string, problems []string),
) error {
	in, err := w.load(ctx, paths)
	if err != nil {
		return err
	}
	found := false
	for _, d := range in.Documents {
		if d.Problem != nil && d.Problem.Severity == finding.Error && d.Object == nil && d.FailedBuild == "" {
			return unreadable(d) // It may hold tests.
		}
		if repo.GroupOf(d.GetAPIVersion()) != groupPolicyTest {
			continue
		}
		test, err := readPolicyTest(d)
		if err != nil {
			return err
		}
		policies, err := w.testedPolicies(d.File, test)
		if err != nil {
			return err
		}
		for _, example := range test.Cases {
			problems, err := w.runCase(ctx, in, test, example, policies)
			if err != nil {
				return fmt.Errorf("%s: %s: %w", d.File, example.Name, err)
			}
			found = true
			done(d.File, example.Name, problems)
		}
	}
	if !found {
		return fmt.Errorf("no %s found in %s", kindPolicyTest, strings.Join(paths, ", "))
	}
	return nil
}

// readPolicyTest reads a file of tests. An unknown field is an error: a misspelled expectation would pass.
func readPolicyTest(d *repo.Document) (policyTest, error) {
	var test policyTest
	text, err := json.Marshal(d.Object)
	if err == nil {
		strict := json.NewDecoder(bytes.NewReader(text))
		strict.DisallowUnknownFields()
		err = strict.Decode(&test)
	}
	if err != nil {
		return test, fmt.Errorf("read the tests in %s: %w", d.File, err)
	}
	if test.Kind != kindPolicyTest || len(test.Policies) == 0 || len(test.Cases) == 0 {
		return test, fmt.Errorf("%s must be a %s with policies and cases", d.File, kindPolicyTest)
	}
	return test, nil
}

// testedPolicies returns the policies of a test. One with a fault is an error: it would break whatever its rules say.
func (w *Workspace) testedPolicies(file string, test policyTest) ([]*policy.Policy, error) {
	paths := make([]string, len(test.Policies))
	for i, name := range test.Policies {
		paths[i] = path.Join(path.Dir(file), name)
	}
	found, err := w.policiesIn(paths)
	if err != nil {
		return nil, err
	}
	policies, err := compilePolicies(found)
	if err != nil {
		return nil, err
	}
	if len(policies) < len(found) {
		for i, name := range paths {
			paths[i] = deploy.ShellQuote(name)
		}
		return nil, fmt.Errorf(
			"a policy of %s is invalid; for the line, run: portcullis validate %s",
			file,
			strings.Join(paths, " "),
		)
	}
	for _, p := range policies {
		if faults := p.Faults(); len(faults) > 0 {
			return nil, fmt.Errorf("ReleasePolicy %s: %s", p.Name, faults[0].Line())
		}
	}
	return policies, nil
}

// runCase returns what is different from what a case expects, nothing where it passes.
func (w *Workspace) runCase(
	ctx context.Context,
	in *repo.Snapshot,
	test policyTest,
	example policyCase,
	policies []*policy.Policy,
) ([]string, error) {
	u := &unstructured.Unstructured{Object: values.MergePatch(test.Resource, example.Change)}
	checker := w.Checkers(ctx).For(u.GroupVersionKind())
	if checker == nil {
		return nil, errors.New("the resource: " + lint.Unsupported(u.GroupVersionKind(), w.Checkers(ctx).Kinds()))
	}
	if u.GetNamespace() == "" {
		u.SetNamespace(repo.DefaultNamespace)
	}
	namespace := map[string]any{"metadata": map[string]any{"name": u.GetNamespace(), "labels": test.NamespaceLabels}}
	result, err := checker.Check(ctx, lint.Request{
		Target: w.Target(
			"",
		),
		Object:    u,
		Resources: in.Cluster(""),
		Policies:  policy.Set{Policies: policies, Namespace: namespace},
	})
	if err != nil {
		return nil, err
	}
	faults := make([][]finding.Fault, len(result))
	for i, outcome := range slices.Backward(result) {
		if outcome.Render != nil {
			if outcome, err = outcome.Render(ctx); err != nil {
				return nil, err
			}
		}
		faults[i] = outcome.Faults
	}
	return compareViolations(example.Violations, slices.Concat(faults...)), nil
}

// compareViolations returns the violations that are missing, and those that are not expected. A resource that is refused for something else
// is no example.
func compareViolations(want []expectedViolation, faults []finding.Fault) []string {
	var problems []string
	var got []finding.Fault
	for _, f := range faults {
		if f.Code == finding.PolicyViolated || f.Code == finding.PolicyUndecided {
			got = append(got, f)
		} else if f.Severity == finding.Error {
			problems = append(problems, "the resource is invalid: "+f.Line())
		} else if f.Code == finding.ChartPending || f.Code == finding.RenderSkipped {
			problems = append(problems, "the resource is not checked: "+f.Line())
		}
	}
	expected := map[string]bool{} // A case lists rules, and need not list every offender of one.
	for _, w := range want {
		at := slices.IndexFunc(got, w.matches)
		if at < 0 {
			problems = append(problems, fmt.Sprintf("missing: %s %s: %s", w.Action, w.Field, w.Message))
			continue
		}
		expected[finding.ParseOffender(got[at].Value).Rule] = true
		got = slices.Delete(got, at, at+1)
	}
	for _, f := range got {
		if !expected[finding.ParseOffender(f.Value).Rule] {
			problems = append(problems, "unexpected: "+f.Line())
		}
	}
	return problems
}

func (w expectedViolation) matches(f finding.Fault) bool {
	action := v1alpha1.Deny
	if f.Severity == finding.Warning {
		action = v1alpha1.Warn
	}
	anywhere := w.Field == "" || w.Field == "spec" && f.Object.Kind != "" // Whichever value the object is traced to.
	fieldMatches := anywhere || w.Field == f.Field
	actionMatches := w.Action == "" || w.Action == action

	return fieldMatches && actionMatches && strings.Contains(f.Text(), w.Message)
}
