//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const orbitAddress = "orbit.example.com:50054"

var _ = DescribeTable("The way back to Helm, as the manual has it",
	func(ctx context.Context, helmMajor, chartVersion string) {
		skipUnlessSet("PORTCULLIS")
		helm := helmOfMajor(ctx, helmMajor)
		chartFolder := os.Getenv("HELM_CHARTS")
		if published := os.Getenv("PUBLISHED_CHARTS"); published != "" {
			chartFolder, chartVersion = published, "10.3.0"
			skipWithoutChart(chartFolder, chartVersion)
		}
		ns := namespace(ctx)
		shell := helmShell{helm: helm, namespace: ns, chartFolder: chartFolder, dir: GinkgoT().TempDir()}
		runControllers(chartFolder, ns)

		By("installing a GitLabCore that takes a value from a Secret")
		core := coreWithSecretValues(ctx, ns, "global: {extraEnv: {FROM_SECRET: before-the-move}}")
		core.Spec.Version.Version = chartVersion
		hasOrbit := chartVersion == "10.5.0"
		if hasOrbit {
			connectOrbit(ctx, core)
		}
		Expect(cluster.Create(ctx, core)).To(Succeed())
		awaitReconciled(ctx, ns)
		secrets := secretDigests(ctx, ns)
		templates := podTemplates(ctx, ns)
		Expect(fmt.Sprint(templates)).To(ContainSubstring("before-the-move"))

		By("leaving the record of an adopted release, whose name Helm needs again")
		earlierRecord := &corev1.Secret{
			Namespace: ns,
			Name:      "sh.helm.release.v1.instance.v1",
			Labels:    map[string]string{"owner": "portcullis", "name": "instance"},
			Type:      "helm.sh/release.v1",
		}
		Expect(cluster.Create(ctx, earlierRecord)).To(Succeed())

		By("running the commands of the manual, which save the values")
		clone{folder: shell.dir}.copy("../../examples/give-fields-to-helm.sh", "give-fields-to-helm.sh")
		shell.run(ctx, allShellBlocks("../../docs/gitlab/back-to-helm.md"))
		saved := testfile.Text(GinkgoTB(), filepath.Join(shell.dir, "values.yaml"))
		Expect(saved).NotTo(ContainSubstring("\n---\n"), "the file has the values of a second resource")
		if hasOrbit {
			Expect(saved).To(ContainSubstring(orbitAddress))
		}

		By("keeping the pods and the Secrets, except for the operator's record of digests")
		Expect(podTemplates(ctx, ns)).To(BeComparableTo(templates))
		maps.DeleteFunc(secrets, func(key, _ string) bool {
			return strings.HasPrefix(key, "instance-gitlabcore-secret-digests/")
		})
		expectEntriesKept(secrets, secretDigests(ctx, ns))
		expectDeploymentsBelongToHelm(ctx, ns)

		By("letting Helm change a field that the operator had set")
		archive := filepath.Join(chartFolder, "gitlab-"+chartVersion+".tgz")
		shell.run(ctx, fmt.Sprintf(`helm upgrade instance %q -n "$namespace" --reuse-values --no-hooks \
			--set global.extraEnv.FROM_SECRET=after-the-move`, archive))
		upgraded := fmt.Sprint(podTemplates(ctx, ns))
		Expect(upgraded).To(ContainSubstring("after-the-move"))
		Expect(upgraded).NotTo(ContainSubstring("before-the-move"))
	},
	Entry("restarts nothing with Helm 3", "3", "10.4.1", NodeTimeout(15*time.Minute)),
	Entry("restarts nothing with Helm 4, an Orbit and generated Secrets", "4", "10.5.0", NodeTimeout(15*time.Minute)),
)

// coreWithSecretValues stores values in a Secret, and returns a GitLabCore that reads them.
func coreWithSecretValues(ctx context.Context, ns, secretValues string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	secret := &corev1.Secret{
		Namespace:   ns,
		Name:        "values",
		Annotations: map[string]string{object.AnnotationConfigSource: "true"},
		StringData:  map[string]string{"values.yaml": secretValues},
	}
	Expect(cluster.Create(ctx, secret)).To(Succeed())

	core := instance(ns)
	core.Spec.Chart = &v2alpha1.Chart{
		ValuesFrom: []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceSecret, Name: secret.Name}},
		Values: build.Values(toJSON(`
prometheus: {install: false}
gitlab: {toolbox: {persistence: {storageClass: simulated}}}
global:
  gatewayApi: {enabled: false, configureCertmanager: false}
  ingress: {enabled: true, configureCertmanager: false, tls: {secretName: tls}}`)),
	}
	return core
}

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
		Namespace: core.Namespace, Name: key.Name,
		StringData: map[string]string{key.Key: "for-a-test"},
	})).To(Succeed())

	core.Spec.OrbitRef = &v2alpha1.OrbitReference{Name: orbit.Name}
}

// expectDeploymentsBelongToHelm expects Helm's mark on each Deployment, and none of the operator.
func expectDeploymentsBelongToHelm(ctx context.Context, ns string) {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	Expect(cluster.List(ctx, &deployments, client.InNamespace(ns))).To(Succeed())
	Expect(deployments.Items).NotTo(BeEmpty())

	for _, deployment := range deployments.Items {
		Expect(deployment.OwnerReferences).To(BeEmpty(), deployment.Name)
		Expect(deployment.Labels).NotTo(HaveKey(object.LabelReleaseName), deployment.Name)
		Expect(deployment.Annotations).To(HaveKeyWithValue("meta.helm.sh/release-name", "instance"), deployment.Name)
	}
}

// allShellBlocks joins the shell blocks of a Markdown page into one script.
func allShellBlocks(page string) string {
	GinkgoHelper()
	shellBlock := regexp.MustCompile("(?s)```sh\n(.*?)```")
	var script strings.Builder
	for _, block := range shellBlock.FindAllStringSubmatch(testfile.Text(GinkgoTB(), page), -1) {
		script.WriteString(block[1])
	}
	return script.String()
}

// helmShell has the programs and the variables that the commands of the page use.
type helmShell struct{ helm, namespace, chartFolder, dir string }

// run expects a script to succeed.
func (s helmShell) run(ctx context.Context, script string) {
	GinkgoHelper()
	const programs = `helm() { command "$helm" "$@"; }; portcullis() { "$PORTCULLIS" "$@"; }` + "\n"
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", programs+script)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "helm="+s.helm, "namespace="+s.namespace, "name=instance", "charts="+s.chartFolder)

	output, err := cmd.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "%s", output)
}

// helmOfMajor returns HELM or the helm on the PATH, whichever has the major version.
func helmOfMajor(ctx context.Context, major string) string {
	for _, name := range []string{os.Getenv("HELM"), "helm"} {
		program, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		version, err := exec.CommandContext(ctx, program, "version", "--short").Output()
		if err == nil && strings.HasPrefix(string(version), "v"+major+".") {
			return program
		}
	}
	Skip("neither HELM nor the PATH has Helm " + major)
	return ""
}
