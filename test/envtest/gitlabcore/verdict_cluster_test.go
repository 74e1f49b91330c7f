package gitlabcore_test

import (
	"context"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// This file asks the webhook and the reconciler for their verdicts on an edit of a running instance.

// coreWithValues returns a minimalCore with further values.
func coreWithValues(namespace, version, valuesYAML string) *v2alpha1.GitLabCore {
	core := minimalCore(namespace, version)
	core.TypeMeta = metav1.TypeMeta{APIVersion: v2alpha1.GroupVersion.String(), Kind: v2alpha1.KindGitLabCore}
	core.Spec.Chart.Values.Raw = mergeYAML(build.MinimalValues, valuesYAML)
	return core
}

// runningWithValues returns an instance of chart 10.3.0 that has values in its spec.
func runningWithValues(ctx context.Context, valuesYAML string) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		return coreWithValues(namespace, "10.3.0", valuesYAML)
	})
	gitlab.installBesideConfigMap(ctx, valuesYAML)
	return gitlab
}

// runningWithValuesFrom returns an instance of chart 10.3.0 that takes values from the ConfigMap "more".
func runningWithValuesFrom(ctx context.Context, valuesYAML string) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := coreWithValues(namespace, "10.3.0", "")
		core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "more"}}
		return core
	})
	gitlab.installBesideConfigMap(ctx, valuesYAML)
	return gitlab
}

// installBesideConfigMap creates the ConfigMap "more" and Secrets that cause no warning, and installs the instance.
func (i *instance) installBesideConfigMap(ctx context.Context, valuesYAML string) {
	GinkgoHelper()
	mustCreate(ctx, i.newConfigMap("more", map[string]string{"values.yaml": string(mergeYAML(valuesYAML))}))
	i.createServerSecrets(ctx)
	i.patchSecret(ctx, "storage", "stringData: {password: 'provider: AWS'}")
	i.install(ctx)
}

// setReferencedValues replaces the values in the ConfigMap "more".
func (i *instance) setReferencedValues(ctx context.Context, valuesYAML string) {
	GinkgoHelper()
	source := &corev1.ConfigMap{}
	i.mustGet(ctx, source, "more")
	source.Data["values.yaml"] = string(mergeYAML(valuesYAML))
	mustUpdate(ctx, source)
}

// reportedFinding is a finding as the webhook or the command gives it.
type reportedFinding struct{ Severity, Code, Message string }

// verdictOf returns "refused" or "warned" for the edit's finding, describes any other error, and else returns "passed".
func (edit valuesEdit) verdictOf(found []reportedFinding) string {
	verdict := "passed"
	for _, finding := range found {
		isWanted := finding.Code == edit.wantCode && strings.Contains(finding.Message, edit.wantMessage)
		switch {
		case finding.Severity == "error" && isWanted:
			return "refused"
		case finding.Severity == "error":
			verdict = "refused for " + finding.Code + ": " + finding.Message
		case isWanted && verdict == "passed":
			verdict = "warned"
		}
	}
	return verdict
}

// webhookFindings returns the findings of the webhook, which reads no Secrets. For a creation, stored is nil.
func (i *instance) webhookFindings(ctx context.Context, next, stored *v2alpha1.GitLabCore) []reportedFinding {
	GinkgoHelper()
	untyped := func(core *v2alpha1.GitLabCore) *unstructured.Unstructured {
		if core == nil {
			return nil
		}
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(core)
		Expect(err).NotTo(HaveOccurred())
		u := &unstructured.Unstructured{Object: content}
		u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
		return u
	}

	reviewer := *i.reconciler.Reviewer
	withSecrets, _ := reviewer.Facts.(facts.WithSecrets)
	reviewer.Facts = withSecrets.Cluster
	verdict, err := reviewer.Verdict(ctx, untyped(next), untyped(stored))
	Expect(err).NotTo(HaveOccurred())

	var found []reportedFinding
	for _, finding := range verdict.Faults {
		found = append(found, reportedFinding{
			Severity: finding.Severity.String(),
			Code:     string(finding.Code),
			Message:  finding.Text(),
		})
	}
	return found
}

// verdictAfterReconciles reconciles before and after a restart of the operator. It returns "refused" if the instance is
// Stalled for the edit's finding with its workloads unchanged, and describes any other stall. Otherwise it returns
// "warned" if a warning has the finding, or "passed".
func (edit valuesEdit) verdictAfterReconciles(ctx context.Context, i *instance) string {
	GinkgoHelper()
	before := i.workloadStates(ctx)
	for range 2 {
		_, _ = i.reconciler.Reconcile(ctx, request(i.namespace)) // The conditions tell of a failure.
		i.advanceClock(time.Minute)
		i.restartOperator()
	}

	conditions := i.read(ctx).Status.Conditions
	if stalled := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionStalled); stalled != nil {
		for _, condition := range conditions {
			if condition.Reason == stalled.Reason && len(condition.Message) > len(stalled.Message) {
				stalled = &condition // Stalled has only the beginning of a message.
			}
		}
		switch {
		case !strings.Contains(stalled.Message, edit.wantMessage) || !slices.Equal(before, i.workloadStates(ctx)):
			return "stalled with " + stalled.Reason + ": " + stalled.Message
		case stalled.Reason != edit.wantCode && !strings.Contains(stalled.Message, "["+edit.wantCode+"]"):
			return "refused without the code"
		}
		return "refused"
	}

	isWantedWarning := func(condition metav1.Condition) bool {
		return strings.HasSuffix(condition.Type, "Warning") && strings.Contains(condition.Message, edit.wantMessage)
	}

	if edit.wantCode != "" && slices.ContainsFunc(conditions, isWantedWarning) {
		return "warned"
	}
	return "passed"
}
