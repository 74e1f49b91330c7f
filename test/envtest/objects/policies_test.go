//go:build bridge

package objects_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// admissionCase is a request that the policies in testdata/admission/policies.yaml decide.
// Each object needs a name of its own, by which its finding is looked up.
type admissionCase struct {
	name         string
	old          string // Empty for a creation.
	object       string
	wantSeverity string // Empty if the object is admitted without a warning.
	wantField    string
}

func admissionCases() []admissionCase {
	// The pull policy of an untagged image defaults to Always, which the policy "images" forbids.
	const untagged = "b"
	const pullPolicy = "spec.template.spec.containers[1].imagePullPolicy"

	return []admissionCase{
		{
			name:   "admits replicas at the limit in the namespace's parameter",
			object: deployment{name: "within", replicas: "5"}.yaml(),
		},
		{
			name:   "admits defaulted replicas",
			object: deployment{name: "default-replicas", namespace: "dev", replicas: "null"}.yaml(),
		},
		{
			name:         "denies replicas above the limit",
			object:       deployment{name: "beyond", namespace: "dev", replicas: "2"}.yaml(),
			wantSeverity: "error",
			wantField:    "spec.replicas",
		},
		{
			name:   "admits anything in a namespace without a parameter",
			object: deployment{name: "no-parameter", namespace: "default", replicas: "9", image: untagged}.yaml(),
		},
		{
			name:         "denies a defaulted pull policy",
			object:       deployment{name: "latest", image: untagged}.yaml(),
			wantSeverity: "error",
			wantField:    pullPolicy,
		},
		{
			name:         "only warns under a binding with the action Warn",
			object:       deployment{name: "warned", namespace: "dev", image: untagged}.yaml(),
			wantSeverity: "warning",
			wantField:    pullPolicy,
		},
		{
			name:   "admits a name in excludeResourceRules",
			object: deployment{name: "excluded", image: untagged}.yaml(),
		},
		{
			name:   "admits a name that a match condition excludes",
			object: deployment{name: "legacy-app", image: untagged}.yaml(),
		},
		{
			name:   "admits a label that the object selector excludes",
			object: deployment{name: "labelled", labels: "{exempt: a}", image: untagged}.yaml(),
		},
		{
			name:   "admits a port that no parameter forbids",
			object: inProd("Service", "name: http", "spec: {ports: [{port: 80}]}"),
		},
		{
			name:         "denies a defaulted target port that the second parameter forbids",
			object:       inProd("Service", "name: telnet", "spec: {ports: [{port: 23}]}"),
			wantSeverity: "error",
			wantField:    "spec.ports[0].targetPort",
		},
		{
			name:   "admits the team in the namespace's annotation",
			object: inProd("ServiceAccount", "name: own, labels: {team: shop}", ""),
		},
		{
			name:         "denies another team",
			object:       inProd("ServiceAccount", "name: foreign, labels: {team: bank}", ""),
			wantSeverity: "error",
			wantField:    "metadata.labels.team",
		},
		{
			name:         "denies if the expression fails on a missing label",
			object:       inProd("ServiceAccount", "name: unlabelled, labels: {app: a}", ""),
			wantSeverity: "error",
			wantField:    "metadata.labels.team",
		},
		{
			name:   "admits if the expression fails under failurePolicy Ignore",
			object: inProd("Secret", "name: no-token", "stringData: {other: a}"),
		},
		{
			name:         "denies a short token in stringData",
			object:       inProd("Secret", "name: short", "stringData: {token: abc}"),
			wantSeverity: "error",
			wantField:    "data.token",
		},
		{
			name:   "admits a cluster-scoped object whose match condition is false",
			object: clusterRole("name: reviewed-admin, annotations: {reviewed: 'yes'}"),
		},
		{
			name:         "denies a cluster-scoped object by the second validation",
			object:       clusterRole("name: new-admin, annotations: {reviewed: 'no'}"),
			wantSeverity: "error",
			wantField:    "metadata.name",
		},
		{
			name:         "denies if the match condition fails",
			object:       clusterRole("name: failing-condition"),
			wantSeverity: "error",
		},
		{
			name:   "admits a custom resource with enough buttons",
			object: mouse("three", "{buttons: 3}"),
		},
		{
			name:         "denies a default from the CRD",
			object:       mouse("defaulted", "{}"),
			wantSeverity: "error",
			wantField:    "spec.buttons",
		},
		{
			name:         "denies an update by comparing with oldObject",
			old:          accountWithAutomount(false),
			object:       accountWithAutomount(true),
			wantSeverity: "error",
			wantField:    "automountServiceAccountToken",
		},
		{
			name:   "admits an update under a policy for creations",
			old:    inProd("Service", "name: edited", "spec: {ports: [{port: 80}]}"),
			object: inProd("Service", "name: edited", "spec: {ports: [{port: 22}]}"),
		},
		{
			name:         "denies an update that removes the exempting label",
			old:          deployment{name: "no-longer-exempt", labels: "{exempt: a}", image: untagged}.yaml(),
			object:       deployment{name: "no-longer-exempt", image: untagged}.yaml(),
			wantSeverity: "error",
			wantField:    pullPolicy,
		},
		{
			name:   "admits an update that keeps the stored pull policy",
			old:    deployment{name: "keeps-default"}.yaml(),
			object: deployment{name: "keeps-default", image: untagged}.yaml(),
		},
	}
}

func TestAdmissionPoliciesAgreeWithTheServer(t *testing.T) {
	policies := testfile.Text(t, "testdata/admission/policies.yaml")
	server := startWithPolicies(t, policies)

	var before, after strings.Builder
	for _, tt := range admissionCases() {
		after.WriteString(yamlDocument(tt.object))
		if tt.old != "" {
			before.WriteString(yamlDocument(tt.old))
			noError(t, serverSideApply(t.Context(), server, parse(tt.old)))
		}
	}
	findings := admissionFindings(t, policies+before.String(), policies+after.String())

	for _, tt := range admissionCases() {
		t.Run(tt.name, func(t *testing.T) {
			if got := server.severityOf(t, tt.object); got != tt.wantSeverity {
				t.Errorf("severity of the API server = %q, want %q", got, tt.wantSeverity)
			}

			got := findings[parse(tt.object).GetName()]
			if got.Severity != tt.wantSeverity {
				t.Errorf("severity of validate = %q, want %q: %s", got.Severity, tt.wantSeverity, got.Message)
			}
			if got.Field != tt.wantField {
				t.Errorf("field of validate = %q, want %q: %s", got.Field, tt.wantField, got.Message)
			}
		})
	}
}

// deployment is by default in the namespace prod, with one replica and a tagged second image.
type deployment struct{ name, namespace, labels, replicas, image string }

func (d deployment) yaml() string {
	metadata := "name: " + d.name + ", namespace: " + cmp.Or(d.namespace, "prod")
	if d.labels != "" {
		metadata += ", labels: " + d.labels
	}
	return fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {%s}
spec:
  replicas: %s
  selector: {matchLabels: {app: a}}
  template:
    metadata: {labels: {app: a}}
    spec: {containers: [{name: a, image: "a:1"}, {name: b, image: %q}]}
`, metadata, cmp.Or(d.replicas, "1"), cmp.Or(d.image, "b:1"))
}

// inProd returns an object of the core group in the namespace prod.
func inProd(kind, metadata, rest string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: %s, metadata: {namespace: prod, %s}, %s}`, kind, metadata, rest)
}

func accountWithAutomount(automount bool) string {
	setting := fmt.Sprintf("automountServiceAccountToken: %t", automount)
	return inProd("ServiceAccount", "name: token, labels: {team: shop}", setting)
}

func clusterRole(metadata string) string {
	return `{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {` + metadata + `}}`
}

// mouse returns a custom resource whose plural cannot be guessed from its kind.
func mouse(name, spec string) string {
	const format = `{apiVersion: example.com/v1, kind: Mouse, metadata: {namespace: dev, name: %s}, spec: %s}`
	return fmt.Sprintf(format, name, spec)
}

// yamlDocument returns a manifest in block style, after a separator.
func yamlDocument(manifest string) string {
	return "---\n" + string(must(yaml.Marshal(parse(manifest))))
}

// policyClient is a client that notices the warnings of policies.
type policyClient struct {
	client.Client

	warned bool
}

func (c *policyClient) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	c.warned = c.warned || strings.Contains(text, "ValidatingAdmissionPolicy")
}

// startWithPolicies starts an API server, and waits until it enforces the policies.
func startWithPolicies(t *testing.T, policies string) *policyClient {
	t.Helper()
	server := world.Start(t)
	c := &policyClient{}
	config := rest.CopyConfig(server.Config)
	config.WarningHandlerWithContext = c
	c.Client = server.Connect(t, config)

	for document := range strings.SplitSeq(policies, "---\n") {
		noError(t, serverSideApply(t.Context(), c, parse(document)))
	}

	// The binding of mice is the last one, so all are in effect once it is.
	gomega.NewWithT(t).Eventually(func() error {
		return serverSideApply(t.Context(), c, parse(mouse("probe", "{}")), client.DryRunAll)
	}, time.Minute, 100*time.Millisecond).Should(gomega.MatchError(gomega.ContainSubstring("denied request")))
	return c
}

// severityOf returns "error" if a policy denies a dry run of the manifest, and "warning" if one warns.
func (c *policyClient) severityOf(t *testing.T, manifest string) string {
	t.Helper()
	c.warned = false
	if err := serverSideApply(t.Context(), c, parse(manifest), client.DryRunAll); err != nil {
		gomega.NewWithT(t).Expect(err).To(gomega.MatchError(gomega.ContainSubstring("ValidatingAdmissionPolicy")))
		return "error"
	}
	if c.warned {
		return "warning"
	}
	return ""
}

// admissionFindings validates the change of one file, and returns the findings of policies by their object's name.
func admissionFindings(t *testing.T, before, after string) map[string]report.Line {
	t.Helper()
	dir := t.TempDir()
	for folder, text := range map[string]string{"old": before, "new": after} {
		noError(t, os.Mkdir(filepath.Join(dir, folder), 0o700))
		noError(t, os.WriteFile(filepath.Join(dir, folder, "all.yaml"), []byte(text), 0o600))
	}

	var out bytes.Buffer
	exitCode := cli.Run(t.Context(), cli.Env{
		Stdout: &out, Stderr: os.Stderr, WorkingDir: dir, DirFS: os.DirFS,
		Lookup: func(string) (string, bool) { return "", false },
	}, []string{"validate", "-o", "json", "--base", filepath.Join(dir, "old"), filepath.Join(dir, "new")})
	if exitCode != cli.ExitFaults {
		t.Fatalf("validate exited with %d, want %d:\n%s", exitCode, cli.ExitFaults, &out)
	}

	var result struct{ Results []report.Line }
	noError(t, json.Unmarshal(out.Bytes(), &result))
	found := map[string]report.Line{}
	for _, line := range result.Results {
		if line.Code == finding.AdmissionDenied {
			found[line.Resource.Name] = line
		}
	}
	return found
}
