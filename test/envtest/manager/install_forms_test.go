//go:build bridge

package manager_test

import (
	"fmt"
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/install"
)

// Simulated nodes run no probes, so only this test notices a pod for which "helm install --wait" would wait in vain.
// The forms take turns on one API server, because starting a server costs more than starting their pods.
func TestEveryFormOfInstallationGetsReady(t *testing.T) {
	t.Parallel()
	server := world.Start(t)
	createNamespaces(t, server, install.Namespace, "team-a")

	bundledCharts := t.TempDir()
	must(t, charts.GitLab().WriteArchives(bundledCharts, "10.3.0"))
	node := localNode{
		server: server,
		images: map[string]managerImage{
			"portcullis":        {program: program.Build(t, "cmd/manager", ""), charts: t.TempDir()},
			"portcullis-gitlab": {program: program.Manager(t), charts: bundledCharts},
		},
		chartRepository: serveCharts(t, listedCharts{signed: []string{"10.3.0"}}).address,
	}

	for _, form := range installationForms(t) {
		passed := t.Run(form.name, func(t *testing.T) {
			t.Cleanup(func() { removeInstallation(t, server, form.objects) })
			createInstallation(t, server, form.objects)

			pods := node.startDeployments(t, form.objects)

			// A manager answers its probes before it has used its role. It takes the lease once its caches are filled.
			expectALeader(t, server)
			for _, pod := range pods {
				pod.expectProbesToPass(t)
			}
		})
		if !passed {
			break // Each further form with the same fault would wait for minutes.
		}
	}
}

// installationForm is one way to install the operator, with the objects that it creates.
type installationForm struct {
	name    string
	objects []*unstructured.Unstructured
}

func installationForms(t *testing.T) []installationForm {
	t.Helper()
	var forms []installationForm
	for _, gitlab := range []bool{false, true} {
		for _, harbor := range []bool{false, true} {
			for _, releases := range []bool{false, true} {
				forms = append(forms, installationForm{
					name: fmt.Sprintf("gitlab=%t harbor=%t releases=%t", gitlab, harbor, releases),
					objects: install.Objects(t, projectRoot, map[string]any{
						"gitlab":   map[string]any{"enabled": gitlab},
						"harbor":   map[string]any{"enabled": harbor},
						"releases": map[string]any{"enabled": releases},
					}),
				})
			}
		}
	}

	oneNamespace := map[string]any{"harbor": map[string]any{"enabled": true}, "watchNamespaces": []any{"team-a"}}
	return append(forms,
		installationForm{name: "Harbor in one namespace", objects: install.Objects(t, projectRoot, oneNamespace)},
		installationForm{name: "the preset", objects: install.PresetObjects(t, projectRoot)},
		installationForm{name: "Kustomize", objects: kustomizeObjects(t)},
	)
}

// kustomizeObjects returns what the manual applies for an installation with Kustomize.
func kustomizeObjects(t *testing.T) []*unstructured.Unstructured {
	t.Helper()
	kustomize := krusty.MakeKustomizer(krusty.MakeDefaultOptions())
	overlay, err := kustomize.Run(filesys.MakeFsOnDisk(), projectRoot+"/examples/install/kustomize")
	must(t, err)
	text, err := overlay.AsYaml()
	must(t, err)

	return slices.Concat(
		testfile.Objects(t, projectRoot+"/config/crd/*/*.yaml"),
		install.Decode(t, []byte(testfile.Text(t, projectRoot+"/config/rbac/gitlab.yaml"))),
		install.Decode(t, []byte(testfile.Text(t, projectRoot+"/config/rbac/harbor.yaml"))),
		install.Decode(t, text),
	)
}

// expectALeader waits until a manager holds the lease.
func expectALeader(t *testing.T, server *world.Server) {
	t.Helper()
	NewWithT(t).Eventually(func(g Gomega) {
		var leases coordinationv1.LeaseList
		g.Expect(server.Live.List(t.Context(), &leases, client.InNamespace(install.Namespace))).To(Succeed())
		g.Expect(leases.Items).To(ConsistOf(HaveField("Spec.HolderIdentity", HaveValue(Not(BeEmpty())))))
	}, patience, poll).Should(Succeed(), "no manager became the leader")
}
