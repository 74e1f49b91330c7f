//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// helmOfMajor returns HELM or the helm on the PATH, whichever has the major version.
func helmOfMajor(ctx context.Context, major string) string {
	for _, name := range []string{os.Getenv("HELM"), "helm"} {
		program, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		if version, err := exec.CommandContext(ctx, program, "version", "--short").Output(); err == nil && strings.HasPrefix(string(version), "v"+major+".") {
			return program
		}
	}
	Skip("neither HELM nor the PATH has Helm " + major)
	return ""
}

const orbitAddress = "orbit.example.com:50054"

// connectOrbit creates an Orbit that reports an endpoint, and refers the GitLabCore to it.
// The Orbit is suspended, so it needs no Siphon.
func connectOrbit(ctx context.Context, core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	orbit := build.Orbit(func(o *v2alpha1.Orbit) {
		o.Namespace = core.Namespace
		o.Spec.GitLabRef.Name = core.Name
		o.Spec.Suspend = true
	})
	Expect(cluster.Create(ctx, orbit)).To(Succeed())

	// The operator writes the status once, and would overwrite an endpoint that came earlier.
	eventually(ctx, func(g Gomega) {
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(orbit), orbit)).To(Succeed())
		g.Expect(orbit.Status.Conditions).To(ContainElement(HaveField("Type", v2alpha1.ConditionSuspended)))
		orbit.Status.GRPCEndpoint = "tls://" + orbitAddress
		g.Expect(cluster.Status().Update(ctx, orbit)).To(Succeed())
	}).Should(Succeed())

	key := orbit.Spec.JWTSecretRef
	Expect(cluster.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: core.Namespace, Name: key.Name},
		StringData: map[string]string{key.Key: "for-a-test"},
	})).To(Succeed())

	core.Spec.OrbitRef = &v2alpha1.OrbitReference{Name: orbit.Name}
}

var _ = DescribeTable("The way back to Helm, as the manual has it", func(ctx context.Context, major, standIn string) {
	if os.Getenv("PORTCULLIS") == "" {
		Skip("PORTCULLIS names the command (task test:e2e)")
	}
	helm, folder, version := helmOfMajor(ctx, major), os.Getenv("HELM_CHARTS"), standIn
	if published := os.Getenv("PUBLISHED_CHARTS"); published != "" {
		folder, version = published, "10.3.0"
		needsArchive(folder, version)
	}
	ns, dir := namespace(ctx), GinkgoT().TempDir()
	shell := func(script string) {
		GinkgoHelper()
		cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", `helm() { command "$helm" "$@"; }; portcullis() { "$PORTCULLIS" "$@"; }`+"\n"+script)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "helm="+helm, "namespace="+ns, "name=instance", "charts="+folder)
		out, err := cmd.CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", out)
	}
	DeferCleanup(kill, managerWith([]string{"--webhook-port", "0", "--watch-namespaces", ns}, "HELM_CHARTS="+folder))
	Expect(cluster.Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "values", Annotations: map[string]string{object.AnnotationConfigSource: "true"}},
		StringData: map[string]string{"values.yaml": "global: {extraEnv: {FROM_SECRET: before-the-move}}"},
	})).To(Succeed())
	core := instance(ns)
	core.Spec.Version.Version = version
	core.Spec.Chart = &v2alpha1.Chart{
		ValuesFrom: []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceSecret, Name: "values"}},
		Values: build.Values(`{"prometheus":{"install":false},
			"gitlab":{"toolbox":{"persistence":{"storageClass":"simulated"}}},"global":{
			"gatewayApi":{"enabled":false,"configureCertmanager":false},"ingress":{"enabled":true,"configureCertmanager":false,"tls":{"secretName":"tls"}}}}`),
	}
	hasOrbit := version == "10.5.0"
	if hasOrbit {
		connectOrbit(ctx, core)
	}
	Expect(cluster.Create(ctx, core)).To(Succeed())
	reports(ctx, ns, v2alpha1.ConditionReady, v2alpha1.ReasonReconcileSucceeded)
	secrets, templates := secretDigests(ctx, ns), podTemplates(ctx, ns)
	Expect(fmt.Sprint(templates)).To(ContainSubstring("before-the-move"))

	By("running the commands of the manual")
	clone{folder: dir}.copy("../../examples/give-fields-to-helm.sh", "give-fields-to-helm.sh")
	var script strings.Builder
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(testfile.Text(GinkgoTB(), "../../docs/gitlab/back-to-helm.md"), -1) {
		script.WriteString(block[1])
	}
	shell(script.String())
	saved := testfile.Text(GinkgoTB(), filepath.Join(dir, "values.yaml"))
	Expect(saved).NotTo(ContainSubstring("\n---\n"), "the file has the values of a second resource")
	if hasOrbit {
		Expect(saved).To(ContainSubstring(orbitAddress))
	}
	Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
	after := secretDigests(ctx, ns)
	for key, digest := range secrets {
		if !strings.HasPrefix(key, "instance-gitlabcore-secret-digests/") { // It is one of the operator's records.
			Expect(after).To(HaveKeyWithValue(key, digest))
		}
	}
	var deployments appsv1.DeploymentList
	Expect(cluster.List(ctx, &deployments, client.InNamespace(ns))).To(Succeed())
	for _, d := range deployments.Items {
		Expect(d.OwnerReferences).To(BeEmpty(), d.Name)
		Expect(d.Labels).NotTo(HaveKey(object.LabelReleaseName), d.Name)
		Expect(d.Annotations).To(HaveKeyWithValue("meta.helm.sh/release-name", "instance"), d.Name)
	}

	By("changing a field that the operator had set")
	shell(fmt.Sprintf(`helm upgrade instance %q -n "$namespace" --reuse-values --no-hooks --set global.extraEnv.FROM_SECRET=after-the-move`,
		filepath.Join(folder, "gitlab-"+version+".tgz")))
	Expect(fmt.Sprint(podTemplates(ctx, ns))).To(And(ContainSubstring("after-the-move"), Not(ContainSubstring("before-the-move"))))
},
	Entry("restarts nothing with Helm 3", "3", "10.4.1", NodeTimeout(15*time.Minute)),
	Entry("restarts nothing with Helm 4, with an Orbit and generated Secrets", "4", "10.5.0", NodeTimeout(15*time.Minute)),
)
