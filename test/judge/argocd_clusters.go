package judge

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/flux"
)

const secretType = "argocd.argoproj.io/secret-type"

var remoteServer = regexp.MustCompile(`server: ["']?(https://[\w.-]+\.example\.com[\w:/]*)`)

// remoteClusters returns the addresses of the other clusters that a scenario names.
func (s Scenario) remoteClusters() []string {
	var found []string
	for _, match := range remoteServer.FindAllStringSubmatch(fmt.Sprint(s.Old, s.New), -1) {
		found = append(found, match[1])
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// registerClusters writes a Secret for each other cluster into Argo CD's own namespace, the only one where it looks for
// them. Name and labels are those of the revision's Secret, if it has one. Without a revision, it removes the Secrets.
func (t *trial) registerClusters(ctx context.Context, revision flux.Files) (err error) {
	for n, server := range t.proxies {
		name := fmt.Sprintf("%s-%d", t.tag, n)
		metadata := map[string]any{
			"name":      name,
			"namespace": argocd.Namespace,
			"labels":    map[string]any{secretType: "cluster"},
		}
		data := map[string]any{"name": name, "server": server.URL}
		for _, d := range documents(revision) {
			if d.text("stringData", "server") == server.URL {
				metadata["labels"] = d.at("metadata", "labels")
				data["name"] = d.text("stringData", "name")
			}
		}
		secret := object{"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data}
		if revision == nil {
			err = errors.Join(err, client.IgnoreNotFound(t.cluster.Delete(ctx, secret.reference())))
		} else {
			err = errors.Join(err, apply(ctx, t.cluster, secret, "judge"))
		}
	}
	return err
}
