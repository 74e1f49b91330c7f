package binding

import (
	"path"
	"regexp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// storageFolder captures the folder of the storage in Gitaly's configuration, a template that a TOML parser would
// reject. The folder is either the whole path, or a format in an action: path = "{% printf "/data/%s" $name %}".
var storageFolder = regexp.MustCompile(`\[\[storage\]\]\s+name = .*\s+path = .*?"(/[^"]*)"`)

// readGitalyFolder records the folder in which a Gitaly StatefulSet looks for the repositories on its volumes.
// A %s in the folder stands for the name of the storage.
func (r *reader) readGitalyFolder(gitaly *unstructured.Unstructured) {
	for _, name := range configMapsOf(gitaly) {
		configMap := r.findObject("ConfigMap", name)
		if configMap == nil {
			continue
		}

		settings := values.StringAt(configMap.Object, "data", layout.GitalySettings)
		if match := storageFolder.FindStringSubmatch(settings); match != nil {
			r.add(GitalyFolder, gitaly.GetName(), namedPlace(path.Clean(match[1])))
		}
	}
}

// hadNoLastingVolume reports whether Gitaly kept its repositories on the disk of its pod, which any restart empties.
func hadNoLastingVolume(change Change, before, _ Set) bool {
	return before.Places[ID{Kind: Volume, Name: change.Name}].isEphemeral()
}
