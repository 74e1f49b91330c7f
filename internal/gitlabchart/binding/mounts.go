package binding

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	// commentLine matches a line of a shell script that has only a comment.
	commentLine = regexp.MustCompile(`(?m)^\s*#.*$`)
	// possibleSecretName matches any word that could name a Secret, such as gitlab-rails-secret.
	possibleSecretName = regexp.MustCompile(`[\w.-]+`)
	// certificateName captures NAME from the line certname=NAME in the chart's script for self-signed certificates.
	certificateName = regexp.MustCompile(`\bcertname=(\S+)`)
)

// Mount is a Secret that must exist before the pods of a GitLab component can start.
type Mount struct {
	// Secret is the name of the Secret.
	Secret string
	// Client is the first component that needs the Secret, such as webservice.
	Client string
	// Keys lists the keys of the Secret that the pods refer to.
	Keys []string
	// ClientOfKey maps each key to the first component that needs it.
	ClientOfKey map[string]string
}

// Mounts lists the Secrets that the pods of a release need, and that the release neither renders nor generates.
// It also reports whether the release generates any Secrets. If it does not, the user must create all of them.
func (f *Files) Mounts(objects []*unstructured.Unstructured, namespace string) (mounts []Mount, generates bool) {
	clients := f.newReader(objects, namespace).findClients()

	provided := secretsProvidedBy(objects, namespace)
	generates = slices.ContainsFunc(objects, func(object *unstructured.Unstructured) bool {
		return object.GetKind() == "GitLabSecrets"
	})

	for _, c := range clients {
		for _, name := range c.guessCreatedSecrets() {
			provided[name] = true
			generates = true
		}
	}

	return findRequiredSecrets(clients, provided), generates
}

// secretsProvidedBy returns the names of the Secrets that are among the objects, or that controllers create for them.
func secretsProvidedBy(objects []*unstructured.Unstructured, namespace string) map[string]bool {
	table := references.NewTable()

	names := map[string]bool{}
	for _, object := range objects {
		for _, provided := range table.Provides(object, namespace) {
			if provided.Kind == "Secret" {
				names[provided.Name] = true
			}
		}
	}
	return names
}

// findRequiredSecrets returns one Mount for each Secret that a pod requires and that is not provided.
func findRequiredSecrets(clients []client, provided map[string]bool) []Mount {
	var mounts []Mount
	indexBySecret := map[string]int{}
	for _, c := range clients {
		for _, ref := range references.PodSecrets(c.object) {
			if ref.Optional || provided[ref.Name] {
				continue
			}

			if _, isListed := indexBySecret[ref.Name]; !isListed {
				indexBySecret[ref.Name] = len(mounts)
				mounts = append(mounts, Mount{Secret: ref.Name, Client: c.app, ClientOfKey: map[string]string{}})
			}

			mount := &mounts[indexBySecret[ref.Name]]
			if ref.Key != "" && !slices.Contains(mount.Keys, ref.Key) {
				mount.Keys = append(mount.Keys, ref.Key)
				mount.ClientOfKey[ref.Key] = c.app
			}
		}
	}
	return mounts
}

// guessCreatedSecrets returns the possible names of the Secrets that a Job creates. It does not interpret the Job's
// scripts: every word of a script that runs "kubectl create secret" counts as a name.
func (c client) guessCreatedSecrets() []string {
	if c.object.GetKind() != "Job" {
		return nil
	}

	// A script is either mounted from a ConfigMap or written in the container.
	var scripts []string
	for _, file := range c.files {
		scripts = append(scripts, file.text)
	}
	for _, text := range values.All[string](c.pod.Spec["containers"], nil) {
		scripts = append(scripts, text)
	}

	var names []string
	for _, script := range scripts {
		if !strings.Contains(script, "create secret") {
			continue
		}

		code := commentLine.ReplaceAllString(script, "")
		names = append(names, possibleSecretName.FindAllString(code, -1)...)

		// The certificate script builds two more names: ${certname}-ca and ${certname}-chain.
		if match := certificateName.FindStringSubmatch(script); match != nil {
			names = append(names, match[1]+"-ca", match[1]+"-chain")
		}
	}
	return names
}
