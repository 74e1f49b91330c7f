package checks

import (
	"context"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// kindsWithoutCRD counts the custom resources that nothing describes.
func kindsWithoutCRD(_ context.Context, c *lint.Cluster) error {
	for _, at := range c.APIServers {
		for _, o := range at.Objects {
			group := o.GroupVersionKind().Group
			checkedAsResource := !o.Rendered && repo.IsOperatorResource(o.Unstructured)
			if strings.Contains(group, ".") && !checkedAsResource && !at.KnowsKind(o.Unstructured) {
				c.WithoutCRD = append(c.WithoutCRD, o.GetKind())
			}
		}
	}
	return nil
}
