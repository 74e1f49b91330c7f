package workspace

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// addObjectChecks adds the step that checks objects against their cluster.
func (w *Workspace) addObjectChecks(options *lint.Options) error {
	if w.objectChecks == nil {
		for _, path := range w.CRDs {
			found, err := w.readCRDs(path)
			if err != nil {
				return fmt.Errorf("--crds: %w", err)
			}
			w.crds = append(w.crds, found...)
		}
		var err error
		if w.objectChecks, err = lint.NewObjectChecks(w.crds); err != nil {
			return err
		}
	}
	options.Steps = append(options.Steps, w.objectChecks.Step)
	return nil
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
			return nil, fmt.Errorf("%s: a CRD needs apiVersion apiextensions.k8s.io/v1, spec.group, spec.names.kind and spec.versions", d.FileLine())
		}
	}
	if len(crds) == 0 {
		return nil, fmt.Errorf("no CustomResourceDefinition in %q", path)
	}
	return crds, nil
}
