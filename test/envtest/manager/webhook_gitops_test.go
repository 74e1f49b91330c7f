package manager_test

import (
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var _ = Describe("A commit that a GitOps controller applies", func() {
	It("passes its dry run against the old ConfigMap, and is checked against the new one", func(ctx SpecContext) {
		in := webhookSuite.namespace(ctx, "staged")
		source := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: in, Name: "values", Labels: map[string]string{object.LabelConfigSource: "true"}},
			Data:       map[string]string{"values.yaml": `global: {hosts: {https: "yes"}}`},
		}
		Expect(webhookSuite.Live.Create(ctx, source)).To(Succeed())
		apply := func(values, manager string, options ...client.ApplyOption) error {
			core := with(good(in), values)
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: source.Name}}
			return webhookSuite.Live.Apply(ctx, client.ApplyConfigurationFromUnstructured(untyped(core)), append(options, client.FieldOwner(manager))...)
		}
		for _, controller := range []string{"kustomize-controller", "argocd-controller"} {
			webhookSuite.warned.take()
			Expect(apply("{}", controller, client.DryRunAll)).To(Succeed())
			Expect(webhookSuite.warned.take()).To(ContainElement(ContainSubstring("checked again when it is applied")))
			Expect(apply("{}", controller)).To(Satisfy(apierrors.IsInvalid), "the ConfigMap stayed wrong")
			Expect(apply("gitlab: {webservice: {minReplicas: two}}", controller, client.DryRunAll)).To(Satisfy(apierrors.IsInvalid), "no ConfigMap corrects it")
		}
		Expect(apply("{}", "kubectl", client.DryRunAll)).To(Satisfy(apierrors.IsInvalid))

		source.Data["values.yaml"] = `global: {hosts: {https: true}}`
		Expect(webhookSuite.Live.Update(ctx, source)).To(Succeed())
		Expect(apply("{}", "kustomize-controller")).To(Succeed())
		Expect(apply("gitlab: {webservice: {minReplicas: two}}", "kustomize-controller", client.DryRunAll)).To(Satisfy(apierrors.IsForbidden))
	})

	It("is refused as Forbidden where the CRD of a GitLabSecrets refuses the update", func(ctx SpecContext) {
		secrets := testfile.Object(GinkgoTB(), `{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabSecrets, metadata: {name: own},
			spec: {secrets: [{name: token, generators: [{type: random, key: token, charset: alphanumeric, length: 32}]}]}}`)
		secrets.SetNamespace(webhookSuite.namespace(ctx, "own-secrets"))
		Expect(webhookSuite.Live.Create(ctx, secrets)).To(Succeed())
		Expect(secrets.Object).To(HaveKeyWithValue("status", HaveKeyWithValue("observedGeneration", BeEquivalentTo(-1))), "Flux would take it for healthy")
		length := func(value string) error {
			return webhookSuite.Live.Patch(ctx, secrets, client.RawPatch(types.JSONPatchType,
				[]byte(`[{"op":"replace","path":"/spec/secrets/0/generators/0/length","value":`+value+`}]`)))
		}
		Expect(length("64")).To(Succeed())
		Expect(length("-1")).To(And(Satisfy(apierrors.IsForbidden), MatchError(ContainSubstring("generators[0].length"))))
	})

	It("is refused as Forbidden where the API server refuses the new labels or annotations", func(ctx SpecContext) {
		in := webhookSuite.namespace(ctx, "metadata")
		Expect(webhookSuite.Live.Create(ctx, good(in))).To(Succeed())
		long := strings.Repeat("a", 63)
		domain := strings.Join([]string{long, long, long, long[:61]}, ".")
		for _, pair := range [][2]string{
			{"version", "10.3.0+build"}, {"a", long}, {"a", long + "a"}, {"a", ""}, {"a", "-a"}, {"a", "a\n"}, {"a b", "c"}, {"", "c"}, {long + "a", "c"},
			{"Example.com/a", "c"}, {"example.com/A_b", "c"}, {"a/b/c", "d"}, {"/a", "c"}, {"a..b/c", "d"}, {domain + "/a", "c"}, {domain + "a/a", "c"},
		} {
			for _, part := range []string{"labels", "annotations"} {
				body := fmt.Appendf(nil, `{"metadata":{%q:{%q:%q}}}`, part, pair[0], pair[1])
				patch := func(o client.Object) error {
					return webhookSuite.Live.Patch(ctx, o, client.RawPatch(types.MergePatchType, body), client.DryRunAll)
				}
				// No webhook is asked about a namespace, so that is the API server's own verdict.
				if patch(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: in}}) == nil {
					Expect(patch(good(in))).To(Succeed(), "%s", body)
				} else {
					Expect(patch(good(in))).To(And(Satisfy(apierrors.IsForbidden), MatchError(ContainSubstring("metadata."+part))), "%s", body)
				}
			}
		}
	})

	It("is warned when only the options are added with which Argo CD deletes first", func(ctx SpecContext) {
		in := webhookSuite.namespace(ctx, "replaced")
		Expect(webhookSuite.Live.Create(ctx, good(in))).To(Succeed())
		Expect(change(ctx, in, func(core *v2alpha1.GitLabCore) {
			core.Annotations = map[string]string{argocd.AnnotationSyncOptions: "Force=true,Replace=true"}
		})).To(Succeed())
		Expect(webhookSuite.warned.take()).To(ContainElement(HaveSuffix("and the live object; (3) merge, and only then sync [RecreatedOnSync]")))
	})
})
