// Package argoinstall reads what a repository says about the Argo CD that applies it: its version,
// its clusters and its settings.
package argoinstall

import (
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Settings are what the user declared. They win over what the repository shows.
type Settings struct {
	// Version is that of Argo CD, empty if it is not declared.
	Version string
	// Clusters are all that are registered; nil if they are not declared.
	Clusters []applicationset.Cluster
	// NewGlobbing is nil if it is not declared.
	NewGlobbing *bool
}

// Installation is what is known about Argo CD. Nil knows nothing. It is safe for concurrent reads.
type Installation struct {
	Settings

	secrets []clusterSecret
	// moreClusters says that the repository makes cluster Secrets in a way that cannot be read, such as with a chart.
	moreClusters bool
	newGlobbing  bool
}

// Add notes what an object says. The scope is the cluster of the repository that gets it, empty if that is not known.
func (in *Installation) Add(scope string, object map[string]any) {
	in.addSecret(scope, object)
	in.newGlobbing = in.newGlobbing || enablesNewGlobbing(object)
}

// AddUnreadable notes a text that is a template, or cannot be parsed.
func (in *Installation) AddUnreadable(text []byte) {
	in.moreClusters = in.moreClusters || clusterLabel.Match(text)
}

// Controller returns what the ApplicationSets of a namespace are expanded with.
func (in *Installation) Controller(scope, namespace string) applicationset.Controller {
	if in == nil {
		return applicationset.Controller{}
	}
	out := applicationset.Controller{Clusters: in.Clusters, Complete: in.Clusters != nil, NewGlobbing: in.newGlobbing}
	if in.NewGlobbing != nil {
		out.NewGlobbing = *in.NewGlobbing
	}
	if !out.Complete {
		out.Clusters = in.clustersOf(scope, namespace)
		out.More = in.moreClusters
	}
	return out
}

const (
	globbingParameter = "applicationsetcontroller.enable.new.git.file.globbing"
	globbingVariable  = "ARGOCD_APPLICATIONSET_CONTROLLER_ENABLE_NEW_GIT_FILE_GLOBBING"
	globbingFlag      = "--enable-new-git-file-globbing"
)

var globbingInText = regexp.MustCompile(regexp.QuoteMeta(globbingParameter) + `["']?: *["']?true`)

// enablesNewGlobbing finds the setting in argocd-cmd-params-cm, in the values of Argo CD's chart, and in a container.
func enablesNewGlobbing(object map[string]any) bool {
	isTrue := func(value any) bool { return value == true || value == "true" }
	if object["kind"] == "CustomResourceDefinition" {
		return false
	}
	return values.Any(object, nil, func(at values.Path, value any) bool {
		switch v := value.(type) {
		case map[string]any:
			return isTrue(v[globbingParameter]) || (v["name"] == globbingVariable && isTrue(v["value"]))
		case string:
			return v == globbingFlag || v == globbingFlag+"=true" ||
				(len(at) > 0 && at[len(at)-1] == "values" && globbingInText.MatchString(v))
		}
		return false
	})
}

// Keywords returns words of which a file that says something about Argo CD's installation has one.
func Keywords() []string {
	return slices.Concat(
		[]string{argocd.LabelSecretType, globbingParameter, globbingVariable, globbingFlag},
		versionKeywords(),
	)
}
