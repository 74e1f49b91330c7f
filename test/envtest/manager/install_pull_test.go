//go:build bridge

package manager_test

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/install"
)

var gitlabKey = flag.String("gitlab-key", "", "file with GitLab's signing key, to pull from GitLab's own repository")

// The image has a signing key and no chart, so the example can only become Ready on a pulled and verified chart.
// A weekly workflow passes -gitlab-key. Without that flag, a local repository and its key take the place of GitLab's.
func TestTheInstalledManagerPullsASignedChartForTheExample(t *testing.T) {
	t.Parallel()
	server := world.Start(t)
	createNamespaces(t, server, install.Namespace)

	node := localNode{server: server}
	keyFile := *gitlabKey
	if keyFile == "" {
		repository := serveCharts(t, listedCharts{signed: []string{"10.3.0"}})
		node.chartRepository = repository.address
		keyFile = repository.keyring
	}
	image := managerImage{program: program.Manager(t), charts: t.TempDir()}
	must(t, os.WriteFile(filepath.Join(image.charts, "keyring.gpg"), []byte(testfile.Text(t, keyFile)), 0o600))
	node.images = map[string]managerImage{"portcullis-gitlab": image}

	// The API server cannot reach a Service here, so the webhooks are left out.
	objects := install.Objects(t, projectRoot, map[string]any{"gitlab": map[string]any{"enabled": true}})
	objects = slices.DeleteFunc(objects, belongsToTheWebhooks)
	createInstallation(t, server, objects)
	node.startDeployments(t, objects)

	example := testfile.Object(t, testfile.Text(t, projectRoot+"/examples/gitlab.yaml"))
	example.SetNamespace(server.Namespace(t.Context(), t))
	must(t, server.Live.Create(t.Context(), example))

	playUntilReady(t, server, example)
}

func belongsToTheWebhooks(object *unstructured.Unstructured) bool {
	isConfiguration := object.GetKind() == "MutatingWebhookConfiguration" ||
		object.GetKind() == "ValidatingWebhookConfiguration"
	return isConfiguration || object.GetName() == "portcullis-webhooks"
}
