//go:build e2e

package e2e

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

const (
	installPage   = "../../docs/operator/install.md"
	configurePage = "../../docs/operator/configure.md"
)

// smallValues are for a small machine. The pods hang until the processes that stand for them are ready.
const smallValues = `{
  manager: {replicas: 1, renderWorkers: 1},
  webhooks: {replicas: 1, renderWorkers: 1},
  pods: {annotations: {portcullis.dev/simulate: hang}}}`

// clone is a partial copy of this repository, in which the specs run the commands of the manual.
type clone struct {
	folder string
	port   string // The port of this machine that stands for the Service of the webhooks.
}

// newClone copies what the install page uses. The command helm is the given program, unless that is empty.
func newClone(ctx context.Context, n *node, helm string) clone {
	GinkgoHelper()
	c := clone{folder: GinkgoT().TempDir(), port: port(n.service.listener.Addr().String())}
	for _, name := range []string{"charts/portcullis", "config", "examples/gitlab.yaml"} {
		c.copy("../../"+name, name)
	}
	c.write("small.yaml", smallValues)
	if helm == "" {
		return c
	}

	Expect(os.Symlink(helm, filepath.Join(c.folder, "helm"))).To(Succeed())
	operatorNamespace := &corev1.Namespace{Name: home}
	Expect(client.IgnoreAlreadyExists(cluster.Create(ctx, operatorNamespace))).To(Succeed())
	DeferCleanup(func(ctx context.Context) {
		c.run(ctx, "helm uninstall portcullis --namespace portcullis-system --ignore-not-found --no-hooks")
	})
	return c
}

// copy copies a file or a folder into the clone. It points the Service of the webhooks at this machine, because the
// API server is outside of the cluster's network.
func (c clone) copy(from, to string) {
	GinkgoHelper()
	const selector = "  selector:\n    app.kubernetes.io/name: portcullis-webhooks\n  ports:\n"
	local := strings.NewReplacer(
		"port: 443\n", "port: "+c.port+"\n",
		selector, "  type: ExternalName\n  externalName: localhost\n"+selector,
	)

	err := filepath.WalkDir(from, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(file)
		c.write(to+strings.TrimPrefix(file, from), local.Replace(string(text)))
		return err
	})
	Expect(err).NotTo(HaveOccurred(), "copying %s", from)
}

// write creates a file in the clone.
func (c clone) write(name, text string) {
	GinkgoHelper()
	file := filepath.Join(c.folder, name)
	Expect(os.MkdirAll(filepath.Dir(file), 0o755)).To(Succeed())
	Expect(os.WriteFile(file, []byte(text), 0o600)).To(Succeed())
}

// try runs a script in the clone, and returns its output and its error.
func (c clone) try(ctx context.Context, script string) (string, error) {
	cmd := exec.CommandContext(ctx, "bash", "-e", "-c", script)
	cmd.Dir = c.folder
	cmd.Env = append(os.Environ(), "PATH="+c.folder+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	GinkgoWriter.Printf("$ %s\n%s", script, out)
	return string(out), err
}

// run expects a script to succeed, and returns its output.
func (c clone) run(ctx context.Context, script string) string {
	GinkgoHelper()
	out, err := c.try(ctx, script)
	Expect(err).NotTo(HaveOccurred(), "%s\n%s", script, out)
	return out
}

// install runs the manual's helm install with further flags. The cluster of the tests has the CRDs already.
func (c clone) install(ctx context.Context, flags string) {
	GinkgoHelper()
	c.run(ctx, manual.Command(GinkgoTB(), installPage, "helm install")+" --take-ownership "+flags)
}

// uninstall runs the manual's helm uninstall, and returns its output.
func (c clone) uninstall(ctx context.Context) string {
	GinkgoHelper()
	return c.run(ctx, manual.Command(GinkgoTB(), installPage, "helm uninstall"))
}

// check runs the manual's check of an installation: the webhook must refuse an Ingress class in capitals.
// It tries again, because a webhook on a busy machine skips the render.
func (c clone) check(ctx context.Context) {
	GinkgoHelper()
	eventually(ctx, func(g Gomega) {
		out, err := c.try(ctx, manual.Command(GinkgoTB(), installPage, "sed s/nginx/NGINX/"))
		g.Expect(err).To(HaveOccurred())
		g.Expect(out).To(ContainSubstring("is invalid"))
		g.Expect(out).To(ContainSubstring("spec.chart.values.global.ingress.class"))
	}).Should(Succeed())
}
