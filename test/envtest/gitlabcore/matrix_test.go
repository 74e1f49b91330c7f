package gitlabcore_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// The ways in, which are the columns of the matrix.
const (
	byUpdate      = "an update at the webhook"
	byCreation    = "a creation over the running instance"
	bySuspended   = "an update of a suspended resource at the webhook"
	byValuesFrom  = "a change of valuesFrom"
	byUnseenWrite = "a write that no webhook checked"
	byLateChart   = "a version whose chart came after admission"
	byBase        = "validate --base"
	byUpgradePlan = "upgrade plan"
)

// gateEdit is a row of the matrix: a change of the values of a running instance.
type gateEdit struct {
	name, before, after string
	// code is that of its finding, and says is a part of the message.
	code, says string
	// want is its verdict: "refused", "warned" or "passed".
	want string
	// differs has the ways in with another verdict.
	differs map[string]difference
	// ofChange says that it is found only by comparing, so that upgrade plan meets it as a difference between two charts.
	ofChange bool
}

type difference struct{ verdict, because string }

func statefulSet(name string) string {
	return fmt.Sprintf(`extraResources: [{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %[1]s}, spec: {
		selector: {matchLabels: {app: %[1]s}},
		template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: postgresql, image: "postgresql:17"}]}},
		volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}]`, name)
}

func gateEdits() []gateEdit {
	asHelm := difference{"refused without the code", "the specification gives what Helm refuses the reason RenderFailed"}
	stored := map[string]difference{bySuspended: {"warned", "nothing is applied during a suspension, and the reconciler holds the change afterwards"}}
	return []gateEdit{
		{name: "a harmless edit", after: "global: {time_zone: Europe/Berlin}", want: "passed"},
		{
			name: "a renamed StatefulSet", before: statefulSet("postgresql"), after: statefulSet("db"), ofChange: true,
			code: "DataLoss", says: "empty volumes", want: "refused", differs: stored,
		},
		{
			name: "a larger volume", after: "gitlab: {gitaly: {persistence: {size: 900Gi}}}", ofChange: true,
			code: "UpdateRefused", says: "cannot be updated", want: "refused", differs: stored,
		},
		{
			name: "other Rails keys", after: "global: {railsSecrets: {secret: other}}", ofChange: true,
			code: "DataDetached", says: "two-factor secrets", want: "refused", differs: stored,
		},
		{
			name: "another database", after: "global: {psql: {database: moved}}", ofChange: true,
			code: "DataDetached", says: "an empty database", want: "warned",
		},
		{name: "an older GitLab", after: "global: {gitlabVersion: 19.1.0}", code: "VersionDowngrade", says: "cannot downgrade", want: "refused"},
		{name: "an unknown time zone", after: "global: {time_zone: Mars}", code: "SettingInvalid", says: "time zone", want: "refused"},
		{
			name: "an invalid object", after: "extraResources: [{apiVersion: v1, kind: ConfigMap, metadata: {name: Not_A_Name}}]",
			code: "ObjectInvalid", says: "Not_A_Name", want: "refused",
		},
		{
			name: "a value against the schema", after: "gitlab: {webservice: {minReplicas: many}}", code: "SchemaViolation", says: "whole number", want: "refused",
			differs: map[string]difference{byValuesFrom: asHelm, byUnseenWrite: asHelm, byLateChart: asHelm},
		},
		{name: "an unknown key", after: "gitlab: {gitaly: {persistenc: {size: 1Gi}}}", code: "UnknownValue", says: "persistence", want: "warned"},
	}
}

// merged returns YAML texts as one tree, in JSON.
func merged(texts ...string) []byte {
	GinkgoHelper()
	var layers []values.Layer
	for _, text := range texts {
		var tree map[string]any
		Expect(yaml.Unmarshal([]byte(strings.ReplaceAll(text, "\t", " ")), &tree)).To(Succeed())
		layers = append(layers, values.Tree(values.FreeForm, "values", tree))
	}
	raw, err := json.Marshal(values.Merge(layers...).Values())
	Expect(err).NotTo(HaveOccurred())
	return raw
}

func gateCore(namespace, version, written string) *v2alpha1.GitLabCore {
	core := small(namespace)
	core.TypeMeta = metav1.TypeMeta{APIVersion: v2alpha1.GroupVersion.String(), Kind: v2alpha1.KindGitLabCore}
	core.Spec.Version.Version, core.Spec.Chart.Values.Raw = version, merged(build.MinimalValues, written)
	return core
}

// runs returns an instance that runs the values before an edit, from its spec or from the ConfigMap "more".
func (e gateEdit) runs(ctx context.Context, referenced bool) *instance {
	GinkgoHelper()
	i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		if !referenced {
			return gateCore(namespace, "10.3.0", e.before)
		}
		core := gateCore(namespace, "10.3.0", "")
		core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "more"}}
		return core
	})
	Expect(w.Live.Create(ctx, i.configMap("more", map[string]string{"values.yaml": string(merged(e.before))}))).To(Succeed())
	i.serverSecrets(ctx)
	i.patchSecret(ctx, "storage", `{"stringData": {"password": "provider: AWS"}}`)
	i.pass(ctx)
	i.ended(ctx, nil)
	i.rolledOut(ctx)
	Expect(i.pass(ctx).Status.Version).To(Equal("10.3.0"))
	return i
}

func (i *instance) refer(ctx context.Context, written string) {
	GinkgoHelper()
	source := &corev1.ConfigMap{}
	Expect(i.exists(ctx, source, "more")).To(BeTrue())
	source.Data["values.yaml"] = string(merged(written))
	Expect(w.Live.Update(ctx, source)).To(Succeed())
}

// gateFinding is a finding as the webhook or the command gives it.
type gateFinding struct{ Severity, Code, Message string }

func (e gateEdit) verdictOf(found []gateFinding) string {
	verdict := "passed"
	for _, f := range found {
		own := f.Code == e.code && strings.Contains(f.Message, e.says)
		switch {
		case f.Severity == "error" && own:
			return "refused"
		case f.Severity == "error":
			verdict = "refused for " + f.Code + ": " + f.Message
		case own && verdict == "passed":
			verdict = "warned"
		}
	}
	return verdict
}

// admitted asks the check with the facts of the webhook.
func (i *instance) admitted(ctx context.Context, next, stored *v2alpha1.GitLabCore) []gateFinding {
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
	var found []gateFinding
	for _, f := range verdict.Faults {
		found = append(found, gateFinding{f.Severity.String(), string(f.Code), f.Text()})
	}
	return found
}

// workloadStates tells the Deployments and StatefulSets of an instance apart from any others.
func (i *instance) workloadStates(ctx context.Context) (states []string) {
	GinkgoHelper()
	for _, kind := range []string{"DeploymentList", "StatefulSetList"} {
		list := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: kind}}
		Expect(w.Live.List(ctx, list, client.InNamespace(i.namespace))).To(Succeed())
		for _, o := range list.Items {
			states = append(states, fmt.Sprint(o.Name, o.UID, o.Generation, o.DeletionTimestamp))
		}
	}
	return states
}

// reconciled returns the verdict of the reconciler, which has to last through a restart and say why in a condition.
func (e gateEdit) reconciled(ctx context.Context, i *instance) string {
	GinkgoHelper()
	before := i.workloadStates(ctx)
	for range 2 {
		_, _ = i.reconciler.Reconcile(ctx, request(i.namespace)) // The conditions tell of a failure.
		i.now = i.now.Add(time.Minute)
		i.restart()
	}
	conditions := i.read(ctx).Status.Conditions
	if stalled := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionStalled); stalled != nil {
		for _, c := range conditions {
			if c.Reason == stalled.Reason && len(c.Message) > len(stalled.Message) {
				stalled = &c // Stalled has only the beginning of a message.
			}
		}
		switch {
		case !strings.Contains(stalled.Message, e.says) || !slices.Equal(before, i.workloadStates(ctx)):
			return "stalled with " + stalled.Reason + ": " + stalled.Message
		case stalled.Reason != e.code && !strings.Contains(stalled.Message, "["+e.code+"]"):
			return "refused without the code"
		}
		return "refused"
	}
	if slices.ContainsFunc(conditions, func(c metav1.Condition) bool {
		return e.code != "" && strings.HasSuffix(c.Type, "Warning") && strings.Contains(c.Message, e.says)
	}) {
		return "warned"
	}
	return "passed"
}

// command runs the command in a folder and returns the findings of its JSON.
func command(ctx context.Context, folder string, args ...string) []gateFinding {
	GinkgoHelper()
	var stdout, stderr bytes.Buffer
	cli.Run(ctx, cli.Env{
		Name: "portcullis", Stdin: &bytes.Buffer{}, Stdout: &stdout, Stderr: &stderr,
		DirFS:  func(path string) fs.FS { return os.DirFS(filepath.Join(folder, path)) },
		Lookup: func(string) (string, bool) { return "", false },
	}, append(args, "--charts", "charts", "-o", "json"))
	var answer struct {
		Results []gateFinding
		Plans   []struct {
			Hops []struct{ Results []gateFinding }
		}
	}
	Expect(json.Unmarshal(stdout.Bytes(), &answer)).To(Succeed(), stderr.String())
	for _, upgrade := range answer.Plans {
		for _, hop := range upgrade.Hops {
			answer.Results = append(answer.Results, hop.Results...)
		}
	}
	return answer.Results
}

func writeCore(folder string, core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	text, err := yaml.Marshal(map[string]any{"apiVersion": core.APIVersion, "kind": core.Kind, "spec": core.Spec,
		"metadata": metav1.ObjectMeta{Name: core.Name, Namespace: core.Namespace, Annotations: core.Annotations}})
	Expect(err).NotTo(HaveOccurred())
	Expect(os.MkdirAll(folder, 0o700)).To(Succeed())
	Expect(os.WriteFile(filepath.Join(folder, "gitlab.yaml"), text, 0o600)).To(Succeed())
}

// writeChart writes the stand-in with more defaults.
func writeChart(folder, version, defaults string) {
	GinkgoHelper()
	dir := filepath.Join(folder, "charts", "gitlab-"+version)
	Expect(charts.WriteFolder(filepath.Dir(dir), version)).To(Succeed())
	own, err := os.ReadFile(filepath.Join(dir, "values.yaml"))
	Expect(err).NotTo(HaveOccurred())
	Expect(os.WriteFile(filepath.Join(dir, "values.yaml"), merged(string(own), defaults), 0o600)).To(Succeed())
}

func (e gateEdit) underBase(ctx context.Context, accepted string) []gateFinding {
	GinkgoHelper()
	folder, next := GinkgoT().TempDir(), gateCore("prod", "10.3.0", e.after)
	next.Annotations = map[string]string{binding.AnnotationAccept: accepted}
	writeChart(folder, "10.3.0", "")
	writeCore(filepath.Join(folder, "old"), gateCore("prod", "10.3.0", e.before))
	writeCore(filepath.Join(folder, "new"), next)
	return command(ctx, folder, "validate", "--base", "old", "new")
}

func (e gateEdit) inUpgradePlan(ctx context.Context) []gateFinding {
	GinkgoHelper()
	folder, written, defaults := GinkgoT().TempDir(), e.after, ""
	if e.ofChange {
		written, defaults = "", e.after
	}
	writeChart(folder, "10.3.0", e.before)
	writeChart(folder, "10.4.0", defaults)
	writeCore(filepath.Join(folder, "new"), gateCore("prod", "10.4.0", written))
	return command(ctx, folder, "upgrade", "plan", "--from", "10.3.0", "-f", "new")
}

// Law G7: a change gets the same verdict by every way in.
var _ = Describe("The gate", func() {
	for n, e := range gateEdits() {
		It("gives "+e.name+" the same verdict by every way in", spec.SlowUnless(n%4 == 0), func(ctx context.Context) {
			got := map[string]string{byBase: e.verdictOf(e.underBase(ctx, "")), byUpgradePlan: e.verdictOf(e.inUpgradePlan(ctx))}

			i := e.runs(ctx, false)
			next := gateCore(i.namespace, "10.3.0", e.after)
			got[byUpdate] = e.verdictOf(i.admitted(ctx, next, i.read(ctx)))
			got[byCreation] = e.verdictOf(i.admitted(ctx, next, nil))
			suspended := next.DeepCopy()
			suspended.Spec.Suspend = true
			got[bySuspended] = e.verdictOf(i.admitted(ctx, suspended, i.read(ctx)))
			i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec = next.Spec })
			got[byUnseenWrite] = e.reconciled(ctx, i)

			i = e.runs(ctx, true)
			i.refer(ctx, e.after)
			got[byValuesFrom] = e.reconciled(ctx, i)

			i = e.runs(ctx, false)
			i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec = gateCore(i.namespace, "10.4.0", e.after).Spec })
			got[byLateChart] = e.reconciled(ctx, i)

			var wrong []string
			for way, verdict := range got {
				want, differs := e.differs[way]
				if !differs {
					want = difference{e.want, "every way in runs the same checks"}
				}
				if verdict != want.verdict {
					wrong = append(wrong, fmt.Sprintf("%s: %s; want %s, because %s", way, verdict, want.verdict, want.because))
				}
			}
			Expect(wrong).To(BeEmpty())
		})
	}

	It("lets one annotation accept a loss by every way in, and no suspension", func(ctx context.Context) {
		e := gateEdits()[1]
		i := e.runs(ctx, true)
		i.refer(ctx, e.after)
		message := says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, "DataLoss")
		accepted := regexp.MustCompile(binding.AnnotationAccept + `: ([\w.-]+)`).FindStringSubmatch(message)
		Expect(accepted).To(HaveLen(2), message)
		for _, suspend := range []bool{true, false} {
			i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = suspend })
			i.pass(ctx)
		}
		Expect(e.reconciled(ctx, i)).To(Equal("refused"))

		annotate := func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, binding.AnnotationAccept, accepted[1])
		}
		next := i.read(ctx)
		annotate(next)
		Expect(e.verdictOf(i.admitted(ctx, next, i.read(ctx)))).To(Equal("passed"))
		Expect(e.verdictOf(e.underBase(ctx, accepted[1]))).To(Equal("passed"))
		i.edit(ctx, annotate)
		Expect(e.reconciled(ctx, i)).To(Equal("passed"))
		Expect(i.exists(ctx, &appsv1.StatefulSet{}, "db")).To(BeTrue())
	})

	It("applies a held volume size after the procedure of its message", func(ctx context.Context) {
		e := gateEdits()[2]
		i := e.runs(ctx, true)
		i.refer(ctx, e.after)
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, "UpdateRefused")).To(ContainSubstring("delete statefulset instance-gitaly"))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true })
		i.pass(ctx)
		gitaly := &appsv1.StatefulSet{}
		Expect(i.exists(ctx, gitaly, "instance-gitaly")).To(BeTrue())
		Expect(w.Live.Delete(ctx, gitaly)).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false })
		i.pass(ctx)
		Expect(i.exists(ctx, gitaly, "instance-gitaly")).To(BeTrue())
		Expect(gitaly.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage().String()).To(Equal("900Gi"))
	})

	It("keeps an instance editable that runs with an error, and holds only the next error", func(ctx context.Context) {
		i := gateEdit{}.runs(ctx, true)
		// Without the copy of what was applied, nothing is known of the age of an error, unless the status had no warning at all.
		says(i.read(ctx), v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "NoRoute")
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "instance-last-applied"}})).To(Succeed())
		e := gateEdit{code: "SettingInvalid", says: "time zone"}
		for _, step := range [][2]string{
			{"global: {time_zone: Mars}", "warned"},
			{"{global: {time_zone: Mars}, gitlab: {webservice: {minReplicas: 3}}}", "warned"},
			{"global: {time_zone: Venus}", "refused"},
			{"global: {time_zone: UTC}", "passed"},
			{"global: {time_zone: Mars}", "refused"},
		} {
			i.refer(ctx, step[0])
			Expect(e.reconciled(ctx, i)).To(Equal(step[1]), step[0])
		}
	})

	It("holds a new error of an instance without warnings, although the copy of what was applied is lost", func(ctx context.Context) {
		i := gateEdit{}.runs(ctx, true)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, gitlabchart.AnnotationExternalRoutes, "http,ssh")
		})
		Expect(apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionConfigWarning)).To(BeNil())
		Expect(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "instance-last-applied"}})).To(Succeed())
		i.refer(ctx, "global: {time_zone: Mars}")
		Expect(gateEdit{code: "SettingInvalid", says: "time zone"}.reconciled(ctx, i)).To(Equal("refused"))
	})

	It("holds a new error while the status is a pass behind the copy of what was applied", func(ctx context.Context) {
		i := gateEdit{}.runs(ctx, true)
		core := i.read(ctx)
		says(core, v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "NoRoute")
		core.Status.LastAppliedDigest = strings.Repeat("0", len(core.Status.LastAppliedDigest))
		Expect(w.Live.Status().Update(ctx, core)).To(Succeed())
		i.refer(ctx, "global: {time_zone: Mars}")
		Expect(gateEdit{code: "SettingInvalid", says: "time zone"}.reconciled(ctx, i)).To(Equal("refused"))
	})

	It("keeps the warning of a change until the next change", func(ctx context.Context) {
		e := gateEdits()[4]
		i := e.runs(ctx, true)
		i.refer(ctx, e.after)
		Expect(e.reconciled(ctx, i)).To(Equal("warned"))
		i.refer(ctx, "global: {psql: {database: moved}, time_zone: UTC}")
		Expect(e.reconciled(ctx, i)).To(Equal("passed"))
	})
})
