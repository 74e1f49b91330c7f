package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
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

func (c *command) policyTestCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "test [flags] PATH...",
		Short:   "Run policies against examples with expected violations",
		Example: "  portcullis policy test --charts charts policies/",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("must specify a file or directory with tests")
			}
			return nil
		},
		RunE: c.run(c.testPolicies),
	}
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	return cmd
}

// testPolicies runs the tests of the given paths and prints a line for each case.
func (c *command) testPolicies(ctx context.Context, paths []string) (int, error) {
	in, err := c.load(ctx, paths)
	if err != nil {
		return 0, err
	}
	passed, failed := 0, 0
	for _, d := range in.Documents {
		if repo.GroupOf(d.GetAPIVersion()) != groupPolicyTest {
			continue
		}
		test, err := readPolicyTest(d)
		if err != nil {
			return 0, err
		}
		policies, err := c.testedPolicies(d.File, test)
		if err != nil {
			return 0, err
		}
		for _, example := range test.Cases {
			problems, err := c.runCase(ctx, in, test, example, policies)
			if err != nil {
				return 0, fmt.Errorf("%s: %s: %w", d.File, example.Name, err)
			}
			if len(problems) == 0 {
				passed++
				printf(c.Stdout, "ok    %s: %s\n", d.File, example.Name)
				continue
			}
			failed++
			printf(c.Stdout, "FAIL  %s: %s\n        %s\n", d.File, example.Name, strings.Join(problems, "\n        "))
		}
	}
	if passed+failed == 0 {
		return 0, fmt.Errorf("no %s found in %s", kindPolicyTest, joinPaths(paths))
	}
	printf(c.Stdout, "%d passed, %d failed\n", passed, failed)
	if failed > 0 {
		return ExitFaults, nil
	}
	return ExitOK, nil
}

func joinPaths(paths []string) string { return strings.Join(paths, ", ") }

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
func (c *command) testedPolicies(file string, test policyTest) ([]*policy.Policy, error) {
	paths := make([]string, len(test.Policies))
	for i, name := range test.Policies {
		paths[i] = path.Join(path.Dir(file), name)
	}
	found, err := c.policiesIn(paths)
	if err != nil {
		return nil, err
	}
	policies, err := compilePolicies(found)
	if err != nil {
		return nil, err
	}
	for _, p := range policies {
		if faults := p.Faults(); len(faults) > 0 {
			return nil, fmt.Errorf("ReleasePolicy %s: %s", p.Name, faults[0].Line())
		}
	}
	return policies, nil
}

// runCase returns what is different from what a case expects, nothing where it passes.
func (c *command) runCase(ctx context.Context, in *repo.Snapshot, test policyTest, example policyCase, policies []*policy.Policy) ([]string, error) {
	u := &unstructured.Unstructured{Object: values.MergePatch(test.Resource, example.Change)}
	checker := c.checkers(ctx).WithPolicies().For(u.GroupVersionKind())
	if checker == nil {
		return nil, errors.New("the resource: " + lint.Unsupported(u.GroupVersionKind(), c.checkers(ctx).Kinds()))
	}
	if u.GetNamespace() == "" {
		u.SetNamespace(repo.DefaultNamespace)
	}
	namespace := map[string]any{"metadata": map[string]any{"name": u.GetNamespace(), "labels": test.NamespaceLabels}}
	result, err := checker.Check(ctx, lint.Request{
		Target: c.target(""), Object: u, Resources: in.Cluster(""), Policies: policy.Set{Policies: policies, Namespace: namespace},
	})
	if err != nil {
		return nil, err
	}
	faults := make([][]finding.Fault, len(result))
	for i, outcome := range result {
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
	return (anywhere || w.Field == f.Field) && strings.Contains(f.Message, w.Message) && (w.Action == "" || w.Action == action)
}
