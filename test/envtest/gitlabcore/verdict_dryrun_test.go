package gitlabcore_test

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admission/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// The ways in which a GitLabCore can depend on other objects of a commit.
const (
	selfContained    = "inline values"
	besideValuesFrom = "inline values beside a valuesFrom"
	inValuesFrom     = "the values in a valuesFrom"
	withVersionRef   = "a versionRef"
	withNewVersion   = "a versionRef whose ConfigMap the commit creates"
	withOneConfigMap = "one ConfigMap for versionRef and valuesFrom"
)

// Flux and Argo CD dry-run a whole commit before they apply any of it. A refusal that comes only with the real write
// leaves the commit half applied.
var _ = Describe("A dry run of Flux or Argo CD", func() {
	for n, edit := range dryRunRefusals() {
		inQuickRun := n%3 == 1
		It(
			"refuses "+edit.name+" unless the commit may cure it",
			spec.SlowUnless(inQuickRun),
			func(ctx context.Context) {
				gitlab := runningWithValues(ctx, edit.before)
				gitlab.createCommitConfigMaps(ctx, edit.after)

				want := map[string]string{
					selfContained:    "refused",
					besideValuesFrom: "refused",
					inValuesFrom:     "warned",
					withVersionRef:   "refused",
					withNewVersion:   "refused",
					withOneConfigMap: "refused",
				}
				if edit.dependsOnChart {
					want[withVersionRef] = "warned"
					want[withOneConfigMap] = "warned"
					want[withNewVersion] = "passed"
				}

				for _, manager := range []string{"kustomize-controller", "argocd-controller"} {
					got := map[string]string{}
					for layout := range want {
						got[layout] = edit.verdictOf(gitlab.dryRun(ctx, manager, gitlab.commitOf(ctx, edit, layout)))
					}
					Expect(got).To(Equal(want), manager)
				}
			},
		)
	}

	for _, cure := range dryRunCures() {
		It("passes a commit that "+cure.name, func(ctx context.Context) {
			gitlab := runningWithValues(ctx, cure.before)
			gitlab.createCommitConfigMaps(ctx, "")
			commit := gitlab.commitOf(ctx, cure.dryRunEdit, cure.layout)

			By("seeing the edit refused with the old ConfigMaps")
			Expect(cure.verdictOf(gitlab.dryRun(ctx, "kubectl", commit))).To(Equal("refused"))

			By("seeing Flux's dry run pass")
			Expect(cure.verdictOf(gitlab.dryRun(ctx, "kustomize-controller", commit))).To(Equal("warned"))

			By("seeing the edit pass with the new ConfigMaps")
			gitlab.deleteConfigMap(ctx, "site")
			mustCreate(ctx, gitlab.newConfigMap("site", cure.newData))
			Expect(gitlab.dryRun(ctx, "kubectl", commit)).NotTo(ContainElement(HaveField("Severity", "error")))
		})
	}

	It("tells an inline value from a removed one if the chart needs the ConfigMap", func(ctx context.Context) {
		const (
			needsEmail = "global: {gatewayApi: {enabled: true, configureCertmanager: true}}"
			otherKeys  = "global: {railsSecrets: {secret: other}}"
		)
		keysAndEmail := string(mergeYAML(needsEmail, otherKeys))
		gitlab := runningWithValues(ctx, otherKeys)
		mustCreate(ctx, gitlab.newConfigMap("site", map[string]string{
			"values.yaml": "certmanager-issuer: {email: admin@example.com}",
		}))
		verdictOf := func(layout, wantCode, after string) string {
			edit := dryRunEdit{before: keysAndEmail, after: after, wantCode: wantCode}
			return edit.verdictOf(gitlab.dryRun(ctx, "kustomize-controller", gitlab.commitOf(ctx, edit, layout)))
		}

		largerVolume := string(mergeYAML(keysAndEmail, "gitlab: {gitaly: {persistence: {size: 900Gi}}}"))
		Expect(verdictOf(selfContained, "RenderFailed", largerVolume)).NotTo(Equal("passed"))
		Expect(verdictOf(besideValuesFrom, "UpdateRefused", largerVolume)).To(Equal("refused"))

		thirdKeys := string(mergeYAML(needsEmail, "global: {railsSecrets: {secret: third}}"))
		Expect(verdictOf(besideValuesFrom, "DataDetached", thirdKeys)).To(Equal("refused"))

		By("passing the removal of the keys' name, which the commit may move into the ConfigMap")
		Expect(verdictOf(besideValuesFrom, "DataDetached", needsEmail)).To(Equal("warned"))
	})
})

// dryRunEdit is an edit that a real write refuses.
type dryRunEdit struct {
	valuesEdit

	// rule is the expression of a policy that denies. Without one, the cluster has no policy.
	rule string
	// dependsOnChart says that another version of the chart could accept the edit.
	dependsOnChart bool
}

// dryRunRefusals returns the refusals of the matrix, and those of policies.
func dryRunRefusals() []dryRunEdit {
	var edits []dryRunEdit
	for _, edit := range valuesEdits() {
		if edit.want == "refused" {
			edit.wantMessage = "" // The webhook withholds a message that depends on a ConfigMap.
			edits = append(edits, dryRunEdit{valuesEdit: edit, dependsOnChart: edit.wantCode == "SchemaViolation"})
		}
	}

	const manyReplicas = "gitlab: {webservice: {maxReplicas: 90}}"
	return append(edits,
		dryRunEdit{
			name: "a value against a policy", after: manyReplicas, wantCode: "PolicyViolated",
			rule: "values.gitlab.webservice.maxReplicas <= 20",
		},
		dryRunEdit{
			name: "an object against a policy", after: manyReplicas, wantCode: "PolicyViolated",
			rule: "objects.filter(o, o.kind == 'HorizontalPodAutoscaler').all(o, o.spec.maxReplicas <= 20)",
		},
	)
}

// dryRunCure is a commit whose edit of the GitLabCore is right only together with its edit of the ConfigMap "site".
type dryRunCure struct {
	dryRunEdit

	layout  string
	newData map[string]string
}

func dryRunCures() []dryRunCure {
	const (
		volume = "gitlab: {gitaly: {persistence: {size: 900Gi}}}"
		keys   = "global: {railsSecrets: {secret: other}}"
	)
	nextVersion := map[string]string{"version": "10.4.0"}

	return []dryRunCure{
		{

			name:     "moves the size of a volume into the ConfigMap",
			before:   volume,
			wantCode: "UpdateRefused",
			layout:   besideValuesFrom,
			newData:  map[string]string{"values.yaml": volume},
		},
		{

			name:     "moves the name of the Rails keys into the ConfigMap",
			before:   keys,
			wantCode: "DataDetached",
			layout:   besideValuesFrom,
			newData:  map[string]string{"values.yaml": keys},
		},
		{

			name:     "raises the version together with the tag of the migrations",
			before:   "gitlab: {migrations: {image: {tag: v19.3.0}}}",
			after:    "gitlab: {migrations: {image: {tag: v19.4.0}}}",
			wantCode: "VersionDowngrade",
			layout:   withVersionRef,
			newData:  nextVersion,
		},
		{

			name:     "raises the version that a policy asks for",
			before:   "global: {gitlabVersion: 19.3.0}",
			after:    "global: {gitlabVersion: 19.4.0}",
			wantCode: "PolicyViolated", rule: "values.global.gitlabVersion != '19.4.0' || chart.version == '10.4.0'",
			layout:  withVersionRef,
			newData: nextVersion,
		},
	}
}

// createCommitConfigMaps creates the ConfigMap "site", which has the running version and no values, and the ConfigMap
// "edited" with the given values.
func (i *instance) createCommitConfigMaps(ctx context.Context, editedYAML string) {
	GinkgoHelper()
	mustCreate(ctx, i.newConfigMap("site", map[string]string{"version": "10.3.0", "values.yaml": "{}"}))
	mustCreate(ctx, i.newConfigMap("edited", map[string]string{"values.yaml": string(mergeYAML(editedYAML))}))
}

// gitOpsCommit is an update of a GitLabCore, in a cluster that may have a policy.
type gitOpsCommit struct {
	stored, next *v2alpha1.GitLabCore
	rule         string
}

// commitOf returns the edit as an update of a GitLabCore that has the given layout.
func (i *instance) commitOf(ctx context.Context, edit dryRunEdit, layout string) gitOpsCommit {
	GinkgoHelper()
	valuesFrom := func(name string) []v2alpha1.ValuesReference {
		return []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: name}}
	}
	versionFrom := func(name string) v2alpha1.VersionSpec {
		ref := &v2alpha1.VersionReference{Name: name, Key: "version"}
		return v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, VersionRef: ref}
	}

	stored := i.read(ctx)
	written := coreWithValues(i.namespace, "10.3.0", edit.before)
	stored.TypeMeta, stored.Spec = written.TypeMeta, written.Spec
	if slices.Contains([]string{besideValuesFrom, inValuesFrom, withOneConfigMap}, layout) {
		stored.Spec.Chart.ValuesFrom = valuesFrom("site")
	}
	if slices.Contains([]string{withVersionRef, withNewVersion, withOneConfigMap}, layout) {
		stored.Spec.Version = versionFrom("site")
	}

	next := stored.DeepCopy()
	next.Spec.Chart.Values = coreWithValues(i.namespace, "10.3.0", edit.after).Spec.Chart.Values
	switch layout {
	case inValuesFrom:
		next.Spec.Chart.Values = coreWithValues(i.namespace, "10.3.0", "").Spec.Chart.Values
		next.Spec.Chart.ValuesFrom = valuesFrom("edited")
	case withNewVersion:
		next.Spec.Version = versionFrom("site-with-a-new-hash")
	}
	return gitOpsCommit{stored: stored, next: next, rule: edit.rule}
}

// dryRun sends a commit to the mutating webhook as a dry run of a field manager, and returns the findings.
func (i *instance) dryRun(ctx context.Context, fieldManager string, commit gitOpsCommit) []reportedFinding {
	GinkgoHelper()
	reviewer := *i.reconciler.Reviewer
	withSecrets, _ := reviewer.Facts.(facts.WithSecrets)
	reviewer.Facts = withPolicies{Facts: withSecrets.Cluster, policies: denyingPolicy(commit.rule)}
	handler := webhooks.Handler{
		Reviewer: &reviewer,
		Verdicts: &webhooks.Verdicts{TTL: time.Second, Limit: 1, Now: time.Now},
		Warn:     true,
	}

	update := admissionv1.AdmissionRequest{Operation: admissionv1.Update, Namespace: i.namespace, DryRun: new(true)}
	update.Options.Raw = fmt.Appendf(nil, `{"fieldManager":%q}`, fieldManager)
	var err error
	update.Object.Raw, err = json.Marshal(commit.next)
	Expect(err).NotTo(HaveOccurred())
	update.OldObject.Raw, err = json.Marshal(commit.stored)
	Expect(err).NotTo(HaveOccurred())

	response := handler.Handle(ctx, admission.Request{AdmissionRequest: update})

	var found []reportedFinding
	for _, warning := range response.Warnings {
		found = append(found, reportedFinding{Severity: "warning", Code: codeIn(warning), Message: warning})
	}
	if !response.Allowed {
		Expect(response.Result.Details).NotTo(BeNil(), response.Result.Message)
		for _, cause := range response.Result.Details.Causes {
			found = append(found, reportedFinding{Severity: "error", Code: string(cause.Type), Message: cause.Message})
		}
	}
	return found
}

// codeIn returns the finding code of a warning such as "spec.hostname: no route [NoRoute]".
func codeIn(warning string) string {
	return strings.Trim(regexp.MustCompile(`\[[A-Z][A-Za-z]+\]`).FindString(warning), "[]")
}

// withPolicies is a cluster that has the given policies.
type withPolicies struct {
	plan.Facts

	policies policy.Set
}

func (f withPolicies) Policies(context.Context, string) (policy.Set, error) { return f.policies, nil }

// denyingPolicy returns a policy that denies each release which breaks the rule, or no policy for an empty rule.
func denyingPolicy(rule string) policy.Set {
	GinkgoHelper()
	if rule == "" {
		return policy.Set{}
	}

	every := []string{"*"}
	house := v1alpha1.ReleasePolicy{
		Name: "house"}
	house.Spec.MatchConstraints.ResourceRules = []v1alpha1.ResourceRule{
		{APIGroups: every, APIVersions: every, Resources: every},
	}
	house.Spec.ValidationActions = []v1alpha1.ValidationAction{v1alpha1.Deny}
	house.Spec.Validations = []v1alpha1.Validation{{Expression: rule, Message: "breaks the house rule"}}

	compiled, err := policy.NewCache().Compile([]v1alpha1.ReleasePolicy{house})
	Expect(err).NotTo(HaveOccurred())
	Expect(compiled[0].Faults()).To(BeEmpty())
	return policy.Set{Policies: compiled}
}
