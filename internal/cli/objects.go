package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// objectOptions are the flags of the object checks.
type objectOptions struct {
	crdPaths []string
	// crds are what the paths hold, once lintOptions has run.
	crds []*unstructured.Unstructured
	// objectChecks are shared by the runs of one command: standard input can be read only once.
	objectChecks *lint.ObjectChecks
}

func (o *objectOptions) addCRDFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&o.crdPaths, "crds", nil, "`PATH` of a file or folder with CRDs that the repository does not install; repeatable")
}

// addObjectChecks adds the step that checks objects against their cluster.
func (c *command) addObjectChecks(options *lint.Options) error {
	if c.objectChecks == nil {
		for _, path := range c.crdPaths {
			found, err := c.readCRDs(path)
			if err != nil {
				return fmt.Errorf("--crds: %w", err)
			}
			c.crds = append(c.crds, found...)
		}
		var err error
		if c.objectChecks, err = lint.NewObjectChecks(c.crds); err != nil {
			return err
		}
	}
	options.Steps = append(options.Steps, c.objectChecks.Step)
	return nil
}

func (c *command) readCRDs(path string) ([]*unstructured.Unstructured, error) {
	documents, err := c.read([]string{path})
	if err != nil {
		return nil, err
	}
	var crds []*unstructured.Unstructured
	for _, d := range documents {
		switch {
		case d.Problem != nil:
			return nil, fmt.Errorf("%s:%d: %s", d.Problem.File, d.Problem.Position.Line, d.Problem.Message)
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
