//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/pem"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/provenance"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	installPage   = "../../docs/operator/install.md"
	configurePage = "../../docs/operator/configure.md"
	// smallValues are for a small machine. The pods wait for the processes that stand for them.
	smallValues = `{manager: {replicas: 1, renderWorkers: 1}, webhooks: {replicas: 1, renderWorkers: 1}, pods: {annotations: {portcullis.dev/simulate: hang}}}`
	// privateVersion is a chart that no image has.
	privateVersion = "10.4.7"
)

// clone is a folder in which the commands of the manual run. Its manifests differ from the repository's in one way: the API
// server is outside of the cluster's network, so the Service of the webhooks stands for a port of this machine.
type clone struct{ folder, port string }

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
	Expect(client.IgnoreAlreadyExists(cluster.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: home}}))).To(Succeed())
	DeferCleanup(func(ctx context.Context) {
		c.run(ctx, "helm uninstall portcullis --namespace portcullis-system --ignore-not-found --no-hooks")
	})
	return c
}

func (c clone) copy(from, to string) {
	GinkgoHelper()
	const selector = "  selector:\n    app.kubernetes.io/name: portcullis-webhooks\n  ports:\n"
	local := strings.NewReplacer("port: 443\n", "port: "+c.port+"\n", selector, "  type: ExternalName\n  externalName: localhost\n"+selector)
	Expect(filepath.WalkDir(from, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(file)
		c.write(to+strings.TrimPrefix(file, from), local.Replace(string(text)))
		return err
	})).To(Succeed())
}

func (c clone) write(name, text string) {
	GinkgoHelper()
	file := filepath.Join(c.folder, name)
	Expect(os.MkdirAll(filepath.Dir(file), 0o755)).To(Succeed())
	Expect(os.WriteFile(file, []byte(text), 0o600)).To(Succeed())
}

func (c clone) try(ctx context.Context, script string) (string, error) {
	cmd := exec.CommandContext(ctx, "bash", "-e", "-c", script)
	cmd.Dir, cmd.Env = c.folder, append(os.Environ(), "PATH="+c.folder+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	GinkgoWriter.Printf("$ %s\n%s", script, out)
	return string(out), err
}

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

func (c clone) uninstall(ctx context.Context) string {
	GinkgoHelper()
	return c.run(ctx, manual.Command(GinkgoTB(), installPage, "helm uninstall"))
}

// check runs the manual's check of an installation. It tries again, because a webhook on a busy machine skips the render.
func (c clone) check(ctx context.Context) {
	GinkgoHelper()
	eventually(ctx, func(g Gomega) {
		out, err := c.try(ctx, manual.Command(GinkgoTB(), installPage, "sed s/nginx/NGINX/"))
		g.Expect(err).To(HaveOccurred())
		g.Expect(out).To(And(ContainSubstring("is invalid"), ContainSubstring("spec.chart.values.global.ingress.class")))
	}).Should(Succeed())
}

// privateRepository serves a signed chart of privateVersion over TLS, and returns its address. The clone gets ca.crt and keyring.
func privateRepository(c clone) string {
	GinkgoHelper()
	standIn, err := charts.Archive("10.4.1")
	Expect(err).NotTo(HaveOccurred())
	chart, err := loader.LoadArchive(bytes.NewReader(standIn))
	Expect(err).NotTo(HaveOccurred())
	chart.Metadata.Version = privateVersion
	folder := filepath.Join(c.folder, "repository")
	file, err := chartutil.Save(chart, folder)
	Expect(err).NotTo(HaveOccurred())
	archive, err := os.ReadFile(file)
	Expect(err).NotTo(HaveOccurred())

	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	Expect(err).NotTo(HaveOccurred())
	signature, err := (&provenance.Signatory{Entity: key}).ClearSign(file)
	Expect(err).NotTo(HaveOccurred())
	var keyring strings.Builder
	Expect(key.Serialize(&keyring)).To(Succeed())
	c.write("keyring", keyring.String())
	c.write("repository/"+filepath.Base(file)+".prov", signature)
	c.write("repository/index.yaml", fmt.Sprintf("apiVersion: v1\nentries:\n  gitlab:\n  - version: %s\n    digest: '%x'\n    urls: [%s]\n",
		privateVersion, sha256.Sum256(archive), filepath.Base(file)))

	server := httptest.NewTLSServer(http.FileServer(http.Dir(folder)))
	DeferCleanup(server.Close)
	c.write("ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	return server.URL
}
