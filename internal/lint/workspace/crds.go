package workspace

import (
	"bytes"
	"fmt"
	"io/fs"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// addCRDs gives a run the CRDs that every cluster is assumed to have: the CRDs of --crds, and the bundled CRDs.
func (w *Workspace) addCRDs(options *lint.Options) error {
	if w.knownCRDs == nil {
		if err := w.loadCRDs(); err != nil {
			return err
		}
	}

	options.CRDs = w.knownCRDs
	return nil
}

func (w *Workspace) loadCRDs() error {
	for _, path := range w.CRDs {
		crds, err := w.readCRDs(path)
		if err != nil {
			return fmt.Errorf("--crds: %w", err)
		}
		w.crds = append(w.crds, crds...)
	}

	known, err := lint.NewKnownCRDs(w.crds)
	if err != nil {
		return err
	}

	// GitLab's chart can render a GitLabSecrets. Its CRD is parsed only if that happens.
	known.AddDeferred(schema.GroupKind{Group: "apps.gitlab.com", Kind: "GitLabSecrets"}, gitLabSecretsCRD)
	w.knownCRDs = known
	return nil
}

const gitLabSecretsName = "gitlabsecrets.apps.gitlab.com"

// gitLabSecretsCRD returns the CRD of GitLabSecrets from the CRDs that are embedded in this program.
func gitLabSecretsCRD() (*unstructured.Unstructured, error) {
	files, err := crd.Files()
	if err != nil {
		return nil, err
	}

	index := slices.IndexFunc(files, func(file []byte) bool {
		return bytes.Contains(file, []byte("name: "+gitLabSecretsName))
	})
	if index < 0 {
		return nil, fs.ErrNotExist
	}

	encoded, err := values.YAMLToJSON(files[index])
	if err != nil {
		return nil, err
	}

	decoded := &unstructured.Unstructured{}
	if err := decoded.UnmarshalJSON(encoded); err != nil {
		return nil, fmt.Errorf("decode CRD %s: %w", gitLabSecretsName, err)
	}
	return decoded, nil
}

// readCRDs reads one path of --crds. It skips objects of other kinds, so the path may be a whole installation manifest.
func (w *Workspace) readCRDs(path string) ([]*unstructured.Unstructured, error) {
	documents, err := w.Read([]string{path})
	if err != nil {
		return nil, err
	}

	var crds []*unstructured.Unstructured
	for _, document := range documents {
		switch {
		case document.Problem != nil:
			return nil, unreadable(document)
		case definition.ReadCRD(&document.Unstructured) != nil:
			crds = append(crds, &document.Unstructured)
		case document.GetKind() == "CustomResourceDefinition":
			return nil, fmt.Errorf("%s: a CRD needs apiVersion apiextensions.k8s.io/v1, "+
				"spec.group, spec.names.kind and spec.versions", document.FileLine())
		}
	}

	if len(crds) == 0 {
		return nil, fmt.Errorf("no CustomResourceDefinition in %q", path)
	}
	return crds, nil
}
