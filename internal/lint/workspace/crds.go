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

// addCRDs gives a run the CRDs that every cluster has.
func (w *Workspace) addCRDs(options *lint.Options) error {
	if w.known == nil {
		for _, path := range w.CRDs {
			found, err := w.readCRDs(path)
			if err != nil {
				return fmt.Errorf("--crds: %w", err)
			}
			w.crds = append(w.crds, found...)
		}
		known, err := lint.NewKnownCRDs(w.crds)
		if err != nil {
			return err
		}
		known.AddDeferred(schema.GroupKind{Group: "apps.gitlab.com", Kind: "GitLabSecrets"}, gitLabSecretsCRD)
		w.known = known
	}

	options.CRDs = w.known
	return nil
}

const gitLabSecretsName = "gitlabsecrets.apps.gitlab.com"

// gitLabSecretsCRD returns our CRD of the kind that GitLab's chart renders.
func gitLabSecretsCRD() (*unstructured.Unstructured, error) {
	files, err := crd.Files()
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(files, func(file []byte) bool {
		return bytes.Contains(file, []byte("name: "+gitLabSecretsName))
	})
	if i < 0 {
		return nil, fs.ErrNotExist
	}

	text, err := values.YAMLToJSON(files[i])
	if err != nil {
		return nil, err
	}

	own := &unstructured.Unstructured{}
	err = own.UnmarshalJSON(text)
	if err != nil {
		return nil, fmt.Errorf("decode CRD %s: %w", gitLabSecretsName, err)
	}

	return own, nil
}

func (w *Workspace) readCRDs(path string) ([]*unstructured.Unstructured, error) {
	documents, err := w.Read([]string{path})
	if err != nil {
		return nil, err
	}

	var crds []*unstructured.Unstructured
	for _, d := range documents {
		switch {
		case d.Problem != nil:
			return nil, unreadable(d)
		case definition.ReadCRD(&d.Unstructured) != nil:
			crds = append(crds, &d.Unstructured)
		case d.GetKind() == "CustomResourceDefinition":
			return nil, fmt.Errorf(
				"%s: a CRD needs apiVersion apiextensions.k8s.io/v1, spec.group, spec.names.kind and spec.versions",
				d.FileLine(),
			)
		}
	}

	if len(crds) == 0 {
		return nil, fmt.Errorf("no CustomResourceDefinition in %q", path)
	}

	return crds, nil
}
