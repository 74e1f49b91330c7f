// Package argoinstall finds out how the Argo CD that applies a repository is installed: its version, its registered
// clusters and its settings. Many repositories install Argo CD themselves, so their files show these facts.
package argoinstall

import (
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The three ways to turn on the new globbing of the Git files generator, in which "*" does not match a slash.
const (
	globbingParameter = "applicationsetcontroller.enable.new.git.file.globbing"
	globbingVariable  = "ARGOCD_APPLICATIONSET_CONTROLLER_ENABLE_NEW_GIT_FILE_GLOBBING"
	globbingFlag      = "--enable-new-git-file-globbing"
)

// globbingInText matches globbingParameter with the value true, in Helm values that are written as one string.
var globbingInText = regexp.MustCompile(regexp.QuoteMeta(globbingParameter) + `["']?: *["']?true`)

// Settings are the facts that the user declares in .portcullis.yaml. They take precedence over the detected facts.
type Settings struct {
	// Version is the version of Argo CD, or empty if it is not declared.
	Version string
	// Clusters lists all registered clusters. It is nil if they are not declared.
	Clusters []applicationset.Cluster
	// NewGlobbing is nil if it is not declared.
	NewGlobbing *bool
}

// Installation collects the declared and the detected facts about Argo CD. It is safe for concurrent reads.
type Installation struct {
	Settings

	secrets []clusterSecret
	// hasUnreadableClusters is true if the repository creates cluster Secrets that cannot be read, as a chart does.
	hasUnreadableClusters bool
	detectedNewGlobbing   bool
}

// Keywords returns words to search for before parsing a file. A file without any of them shows nothing about Argo CD's
// installation.
func Keywords() []string {
	settingKeywords := []string{argocd.LabelSecretType, globbingParameter, globbingVariable, globbingFlag}
	return slices.Concat(settingKeywords, versionKeywords())
}

// Add records the facts in one object. The scope names the cluster of the repository that the object is applied to,
// and is empty if that is unknown.
func (in *Installation) Add(scope string, object map[string]any) {
	in.addClusterSecret(scope, object)
	in.detectedNewGlobbing = in.detectedNewGlobbing || enablesNewGlobbing(object)
}

// AddUnreadable records the facts in a file that cannot be parsed, such as a template.
func (in *Installation) AddUnreadable(text []byte) {
	in.hasUnreadableClusters = in.hasUnreadableClusters || clusterLabelInText.Match(text)
}

// Controller returns the clusters and settings with which the ApplicationSets of a namespace are expanded.
// For a nil Installation, nothing is known.
func (in *Installation) Controller(scope, namespace string) applicationset.Controller {
	if in == nil {
		return applicationset.Controller{}
	}

	newGlobbing := in.detectedNewGlobbing
	if in.NewGlobbing != nil {
		newGlobbing = *in.NewGlobbing
	}

	if in.Clusters != nil {
		return applicationset.Controller{Clusters: in.Clusters, Complete: true, NewGlobbing: newGlobbing}
	}
	return applicationset.Controller{
		Clusters:    in.visibleClusters(scope, namespace),
		More:        in.hasUnreadableClusters,
		NewGlobbing: newGlobbing,
	}
}

// enablesNewGlobbing finds the setting in argocd-cmd-params-cm, in the values of Argo CD's chart, or in a container.
func enablesNewGlobbing(object map[string]any) bool {
	if object["kind"] == "CustomResourceDefinition" {
		return false
	}

	return values.Any(object, nil, func(path values.Path, value any) bool {
		switch typed := value.(type) {
		case map[string]any:
			setsVariable := typed["name"] == globbingVariable && isTrue(typed["value"])
			return setsVariable || isTrue(typed[globbingParameter])
		case string:
			if typed == globbingFlag || typed == globbingFlag+"=true" {
				return true
			}
			isInlineValues := len(path) > 0 && path[len(path)-1] == "values"
			return isInlineValues && globbingInText.MatchString(typed)
		default:
			return false
		}
	})
}

func isTrue(value any) bool { return value == true || value == "true" }
