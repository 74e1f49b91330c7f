package manager_test

import (
	"context"
	"errors"
	"reflect"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

// everyExample is every broken file, by kind.
func everyExample() map[string][]corpus.Example {
	out := map[string][]corpus.Example{}
	for _, kind := range []string{"gitlabcore", "chart", "siphon", "orbit", "gitlabsecrets"} {
		examples, err := corpus.Examples(kind)
		if err != nil {
			panic(err)
		}
		out[kind] = examples
	}
	return out
}

// storeTheExamplesThatChange stores the objects whose change is the mistake, each in a namespace of its own.
func storeTheExamplesThatChange(ctx context.Context) {
	GinkgoHelper()
	for _, examples := range everyExample() {
		for _, e := range examples {
			if e.Old != nil {
				webhookSuite.namespace(ctx, homeOf(e))
				store(ctx, placed(e, e.Old))
			}
		}
	}
}

// store stores an object with its status.
func store(ctx context.Context, u *unstructured.Unstructured) {
	GinkgoHelper()
	status, ran := u.Object["status"]
	Expect(webhookSuite.Live.Create(ctx, u)).To(Succeed())
	if ran {
		u.Object["status"] = status
		Expect(webhookSuite.Live.Status().Update(ctx, u)).To(Succeed())
	}
}

// homeOf is the namespace an example lives in.
func homeOf(e corpus.Example) string {
	if e.Old == nil {
		return metav1.NamespaceDefault
	}
	return "ran-" + strings.ToLower(e.Old.GetKind()) + "-" + e.Name
}

func placed(e corpus.Example, u *unstructured.Unstructured) *unstructured.Unstructured {
	u = u.DeepCopy()
	u.SetNamespace(homeOf(e))
	return u
}

// ask sends an example to the API server without storing it.
func ask(ctx context.Context, e corpus.Example) error {
	GinkgoHelper()
	fresh := placed(e, e.Object)
	strict := client.FieldValidation(metav1.FieldValidationStrict)
	if e.Old == nil {
		return webhookSuite.Live.Create(ctx, fresh, client.DryRunAll, strict)
	}
	stored := placed(e, e.Old)
	Expect(webhookSuite.Live.Get(ctx, client.ObjectKeyFromObject(stored), stored)).To(Succeed())
	fresh.SetResourceVersion(stored.GetResourceVersion())
	return webhookSuite.Live.Update(ctx, fresh, client.DryRunAll, strict)
}

// refusal reads the faults off the API server's answer to a creation.
func refusal(err error) []corpus.Fault {
	GinkgoHelper()
	return refusedAs(metav1.StatusReasonInvalid, err)
}

// refusedUpdate reads them off its answer to an update.
func refusedUpdate(err error) []corpus.Fault {
	GinkgoHelper()
	return refusedAs(metav1.StatusReasonForbidden, err)
}

func refusedAs(reason metav1.StatusReason, err error) []corpus.Fault {
	GinkgoHelper()
	var status apierrors.APIStatus
	Expect(errors.As(err, &status)).To(BeTrue(), "not an answer of the API server: %v", err)
	Expect(status.Status().Reason).To(Equal(reason), "%v", err)
	Expect(status.Status().Code).To(Equal(map[metav1.StatusReason]int32{metav1.StatusReasonInvalid: 422, metav1.StatusReasonForbidden: 403}[reason]))
	Expect(status.Status().Details).NotTo(BeNil())
	var out []corpus.Fault
	for _, c := range status.Status().Details.Causes {
		heading := "[" + string(c.Type) + "]\n"
		Expect(c.Message).To(HavePrefix(heading))
		Expect(status.Status().Message).To(ContainSubstring(c.Message), "kubectl apply prints the message alone")
		message := inOneLine(strings.TrimPrefix(c.Message, heading))
		out = append(out, corpus.Fault{Severity: "error", Code: string(c.Type), Field: c.Field, Message: message})
	}
	return out
}

// inOneLine joins the lines of a layout, so that a test does not depend on where they are wrapped.
func inOneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// laidOut returns the errors of a verdict as refusedAs reads them.
func laidOut(v finding.Verdict) []corpus.Fault {
	out := faultsOf(v, finding.Error)
	for i, f := range v.Errors() {
		out[i].Message = inOneLine(strings.Join(f.Explanation().Layout(), "\n"))
	}
	return out
}

// faultsOf is a verdict as the examples write it, of one severity.
func faultsOf(v finding.Verdict, severity finding.Severity) []corpus.Fault {
	var out []corpus.Fault
	for _, f := range v.Faults {
		if f.Severity == severity {
			out = append(out, corpus.Fault{Severity: f.Severity.String(), Code: string(f.Code), Field: f.Field, Message: f.Text()})
		}
	}
	return out
}

// printed are the faults as warnings are printed.
func printed(faults []corpus.Fault) []string {
	var out []string
	for _, f := range faults {
		text := f.Message + " [" + f.Code + "]"
		if f.Field != "" {
			text = f.Field + ": " + text
		}
		out = append(out, text)
	}
	return out
}

func errorsOf(faults []corpus.Fault) []corpus.Fault {
	var out []corpus.Fault
	for _, f := range faults {
		if f.Severity == "error" {
			out = append(out, f)
		}
	}
	return out
}

var _ = Describe("A broken resource", func() {
	for kind, examples := range everyExample() {
		for _, e := range examples {
			It("gets one verdict at all doors: "+kind+"/"+e.Name, func(ctx SpecContext) {
				review, err := webhookSuite.offline.Review(ctx, admit.Request{New: placed(e, e.Object), Old: oldOf(e)})
				Expect(err).NotTo(HaveOccurred())
				webhookSuite.warned.take() // what a spec before this one left
				wanted, answer := faultsOf(review.Verdict, finding.Error), ask(ctx, e)
				heard := webhookSuite.warned.take()
				switch {
				case e.Object.GetKind() == v2alpha1.KindGitLabSecrets:
					Expect(answer).To(HaveOccurred())
					Expect(wanted).To(ContainElements(errorsOf(withoutUnknown(e.Want.Faults))))
				case differs(theAPIServer, e, answer):
					for _, field := range e.Want.Server {
						Expect(answer.Error()).To(ContainSubstring(field))
					}
					Expect(e.Want.Server).NotTo(BeEmpty(), "the API server alone refuses it: %v", answer)
				case len(errorsOf(e.Want.Faults)) == 0:
					Expect(answer).NotTo(HaveOccurred())
					Expect(wanted).To(BeEmpty())
				default:
					causes := refusal
					if e.Old != nil {
						causes = refusedUpdate
					}
					Expect(causes(answer)).To(Equal(laidOut(review.Verdict)), "the webhook and the check without a cluster")
					Expect(wanted).To(ContainElements(errorsOf(e.Want.Faults)), "every fault in one answer")
				}
				if e.Want.By == corpus.Chart {
					Expect(wanted).To(HaveExactElements(errorsOf(e.Want.Faults)))
					Expect(common(heard)).To(Equal(common(printed(faultsOf(review.Verdict, finding.Warning)))), "warnings reach the client")
				}
				reconcilerAgrees(ctx, e)
			})
		}
	}
})

func oldOf(e corpus.Example) *unstructured.Unstructured {
	if e.Old == nil {
		return nil
	}
	return placed(e, e.Old)
}

// typed reads an object into its type, and is nil where it does not fit: such an object cannot be stored.
func typed(u *unstructured.Unstructured) plan.Resource {
	read := func(into plan.Object) bool {
		if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, into) != nil {
			return false
		}
		again, err := runtime.DefaultUnstructuredConverter.ToUnstructured(into)
		return err == nil && reflect.DeepEqual(again["spec"], u.Object["spec"])
	}
	core, siphon, orbit := &v2alpha1.GitLabCore{}, &v2alpha1.Siphon{}, &v2alpha1.Orbit{}
	switch {
	case u.GetKind() == v2alpha1.KindGitLabCore && read(core):
		return plan.OfGitLabCore(core)
	case u.GetKind() == v2alpha1.KindSiphon && read(siphon):
		return plan.OfSiphon(siphon)
	case u.GetKind() == v2alpha1.KindOrbit && read(orbit):
		return plan.OfOrbit(orbit)
	}
	return nil
}

// reconcilerAgrees holds the reconciler's own check, which meets an object only as it is stored, to the verdict on a new
// object, and to the refusal of a change where that is the mistake.
func reconcilerAgrees(ctx context.Context, e corpus.Example) {
	GinkgoHelper()
	fresh := placed(e, e.Object)
	if differs(theReconciler, e, nil) {
		return
	}
	resource := typed(fresh)
	reviewer := webhookSuite.offline
	in, err := plan.Gather(ctx, reviewer.Facts, resource, reviewer.Settings)
	Expect(err).NotTo(HaveOccurred())
	planned, err := reviewer.Review(ctx, admit.Request{Inputs: &in})
	Expect(err).NotTo(HaveOccurred())
	review, err := reviewer.Review(ctx, admit.Request{New: fresh})
	Expect(err).NotTo(HaveOccurred())
	Expect(faultsOf(planned.Verdict, finding.Error)).To(Equal(faultsOf(review.Verdict, finding.Error)), "the reconciler and the webhook")
	for _, f := range e.Want.Faults {
		if f.Code == string(finding.VersionDowngrade) {
			ran, _, err := unstructured.NestedString(e.Old.Object, "status", "version")
			Expect(err).NotTo(HaveOccurred())
			core, ok := resource.Object().(*v2alpha1.GitLabCore)
			Expect(ok).To(BeTrue())
			core.Status.Version = ran
			refused, ok := reviewer.Transition(in.Resource, in.Target).(outcome.Refuse)
			Expect(ok).To(BeTrue(), "the reconciler lets the change pass")
			Expect(refused.Message).To(Equal(f.Field + ": " + f.Message))
		}
	}
}
