package manager_test

import (
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var _ = Describe("A commit that a GitOps controller applies", func() {
	beInvalid := MatchError(apierrors.IsInvalid, "IsInvalid")
	// A controller with force deletes and recreates an object whose update is Invalid, so updates are Forbidden.
	beForbidden := MatchError(apierrors.IsForbidden, "IsForbidden")

	It("passes its dry run against the old ConfigMap, and is checked against the new one", func(ctx SpecContext) {
		const wrongInlineValues = "gitlab: {webservice: {minReplicas: two}}"
		namespace := webhookSuite.namespace(ctx, "staged")
		source := &corev1.ConfigMap{
			Namespace: namespace,
			Name:      "values",
			Labels:    map[string]string{object.LabelConfigSource: "true"},
			Data:      map[string]string{"values.yaml": `global: {hosts: {https: "yes"}}`},
		}
		Expect(webhookSuite.Live.Create(ctx, source)).To(Succeed())
		apply := func(values, manager string, options ...client.ApplyOption) error {
			core := with(good(namespace), values)
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{
				{Kind: v2alpha1.ValuesReferenceConfigMap, Name: source.Name},
			}
			options = append(options, client.FieldOwner(manager))
			return webhookSuite.Live.Apply(ctx, client.ApplyConfigurationFromUnstructured(untyped(core)), options...)
		}

		for _, controller := range []string{"kustomize-controller", "argocd-controller"} {
			By("only warning a dry run of " + controller + " about the wrong ConfigMap")
			webhookSuite.warned.take() // Discard the warnings so far.
			Expect(apply("{}", controller, client.DryRunAll)).To(Succeed())
			Expect(webhookSuite.warned.take()).To(ContainElement(ContainSubstring("checked again when it is applied")))

			By("refusing its real write, and a dry run that no ConfigMap can correct")
			Expect(apply("{}", controller)).To(beInvalid)
			Expect(apply(wrongInlineValues, controller, client.DryRunAll)).To(beInvalid)
		}

		By("refusing the dry run of kubectl")
		Expect(apply("{}", "kubectl", client.DryRunAll)).To(beInvalid)

		By("admitting the write once the ConfigMap is corrected")
		source.Data["values.yaml"] = `global: {hosts: {https: true}}`
		Expect(webhookSuite.Live.Update(ctx, source)).To(Succeed())
		Expect(apply("{}", "kustomize-controller")).To(Succeed())

		By("refusing a wrong update as Forbidden")
		Expect(apply(wrongInlineValues, "kustomize-controller", client.DryRunAll)).To(beForbidden)
	})

	It("is refused as Forbidden where the CRD of a GitLabSecrets refuses the update", func(ctx SpecContext) {
		secrets := testfile.Object(GinkgoTB(), `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata: {name: own}
spec:
  secrets:
    - name: token
      generators: [{type: random, key: token, charset: alphanumeric, length: 32}]
`)
		secrets.SetNamespace(webhookSuite.namespace(ctx, "own-secrets"))
		Expect(webhookSuite.Live.Create(ctx, secrets)).To(Succeed())
		Expect(secrets.Object["status"]).To(HaveKeyWithValue("observedGeneration", BeEquivalentTo(-1)),
			"without this default, Flux takes a new resource for healthy")

		setLength := func(length int) error {
			patch := fmt.Sprintf(`[{"op":"replace","path":"/spec/secrets/0/generators/0/length","value":%d}]`, length)
			return webhookSuite.Live.Patch(ctx, secrets, jsonPatch(patch))
		}
		Expect(setLength(64)).To(Succeed())

		err := setLength(-1)
		Expect(err).To(beForbidden)
		Expect(err).To(MatchError(ContainSubstring("generators[0].length")))
	})

	It("is refused as Forbidden where the API server refuses the new labels or annotations", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "metadata")
		Expect(webhookSuite.Live.Create(ctx, good(namespace))).To(Succeed())

		longestName := strings.Repeat("a", 63)
		longestPrefix := strings.Join([]string{longestName, longestName, longestName, longestName[:61]}, ".")
		entries := []struct{ key, value string }{
			{key: "version", value: "10.3.0+build"},
			{key: "a", value: longestName},
			{key: "a", value: longestName + "a"},
			{key: "a", value: ""},
			{key: "a", value: "-a"},
			{key: "a", value: "a\n"},
			{key: "a b", value: "c"},
			{key: "", value: "c"},
			{key: longestName + "a", value: "c"},
			{key: "Example.com/a", value: "c"},
			{key: "example.com/A_b", value: "c"},
			{key: "a/b/c", value: "d"},
			{key: "/a", value: "c"},
			{key: "a..b/c", value: "d"},
			{key: longestPrefix + "/a", value: "c"},
			{key: longestPrefix + "a/a", value: "c"},
		}
		for _, entry := range entries {
			for _, part := range []string{"labels", "annotations"} {
				patch := fmt.Sprintf(`{"metadata":{%q:{%q:%q}}}`, part, entry.key, entry.value)
				// No webhook is asked about a Namespace, so its patch gets the API server's own verdict.
				control := &corev1.Namespace{Name: namespace}
				isValid := webhookSuite.Live.Patch(ctx, control, jsonMergePatch(patch), client.DryRunAll) == nil

				err := webhookSuite.Live.Patch(ctx, good(namespace), jsonMergePatch(patch), client.DryRunAll)

				if isValid {
					Expect(err).NotTo(HaveOccurred(), patch)
				} else {
					Expect(err).To(beForbidden, patch)
					Expect(err).To(MatchError(ContainSubstring("metadata."+part)), patch)
				}
			}
		}
	})

	It("gets a warning if it only adds the sync options that make Argo CD recreate it", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "replaced")
		Expect(webhookSuite.Live.Create(ctx, good(namespace))).To(Succeed())

		err := change(ctx, namespace, func(core *v2alpha1.GitLabCore) {
			core.Annotations = map[string]string{argocd.AnnotationSyncOptions: "Force=true,Replace=true"}
		})

		Expect(err).NotTo(HaveOccurred())
		const wantEnd = "and the live object; (3) merge, and only then sync [RecreatedOnSync]"
		Expect(webhookSuite.warned.take()).To(ContainElement(HaveSuffix(wantEnd)))
	})
})
